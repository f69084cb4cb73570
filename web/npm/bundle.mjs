// Bundles each script in this folder with its dependencies: `editor.js` becomes
// `public/build-editor.js`. Trunk copies `public/` into the playground.
import { copyFileSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

process.chdir(fileURLToPath(new URL(".", import.meta.url)));

const LICENSES = "build-licenses.txt";

const { metafile } = await build({
  // The Finder and Emacs leave hidden files such as `._editor.js` and `.#editor.js`.
  entryPoints: readdirSync(".").filter((file) => /^[^.].*\.js$/.test(file)),
  entryNames: "build-[name]",
  outdir: "public",
  bundle: true,
  format: "esm",
  target: "es2022",
  minify: true,
  banner: { js: `// Licenses: ${LICENSES}` },
  metafile: true,
  logLevel: "warning",
});
copyFileSync("node_modules/quickjs-wasi/quickjs.wasm", "public/quickjs.wasm");

// Returns the folder of the package that a file belongs to, or `[]` for a file of ours.
const packageOf = (file) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(file)?.[0] ?? [];
const packages = new Set(Object.keys(metafile.inputs).flatMap(packageOf).sort());
writeFileSync(`public/${LICENSES}`, [...packages].map(notice).join(`\n${"-".repeat(80)}\n\n`));

// Returns the name, version and license text of the package in `folder`.
function notice(folder) {
  const { name, version } = JSON.parse(readFileSync(`${folder}/package.json`, "utf8"));
  const file = readdirSync(folder).find((file) => /^licen[sc]e/i.test(file));
  if (!file) throw new Error(`${name} has no license file`);
  return `${name} ${version}\n\n${readFileSync(`${folder}/${file}`, "utf8").trim()}\n`;
}
