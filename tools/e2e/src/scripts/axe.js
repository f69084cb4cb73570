// Everything that axe has to say against the page as it is; of another theme, against its
// colours only.
const [theme] = arguments;
const load = () => new Promise((done, failed) => {
  const script = document.createElement("script");
  Object.assign(script, { src: "axe.js", onload: done, onerror: () => failed(new Error("no axe.js")) });
  document.head.append(script);
});
const of = (node) => `${node.target.join(" ")} (${node.any.concat(node.all, node.none).map((check) => check.message).join("; ")})`;
// The texts of the picture run together for axe: a name and a term are no label in one
// piece. The names of its parts are tested.
const isDrawn = (violation, node) => violation.id === "label-content-name-mismatch"
  && document.querySelector(node.target.at(-1))?.closest("svg");
return (async () => {
  if (!window.axe) await load();
  if (theme) document.documentElement.dataset.theme = theme;
  const only = theme ? { runOnly: ["color-contrast"] } : {};
  const found = await axe.run(document, { resultTypes: ["violations"], ...only });
  return found.violations.flatMap((violation) => {
    const nodes = violation.nodes.filter((node) => !isDrawn(violation, node));
    return nodes.length ? [`${violation.id}: ${nodes.slice(0, 4).map(of).join(", ")}`] : [];
  });
})();
