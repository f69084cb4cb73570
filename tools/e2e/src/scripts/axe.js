// Runs axe-core and returns the accessibility violations. If a theme is given, switches to it and
// checks only color contrast.
const [theme] = arguments;

const loadAxe = () =>
  new Promise((resolve, reject) => {
    const script = document.createElement("script");
    Object.assign(script, {
      src: "axe.js",
      onload: resolve,
      onerror: () => reject(new Error("no axe.js")),
    });
    document.head.append(script);
  });

const describe = (node) =>
  `${node.target.join(" ")} (${node.any
    .concat(node.all, node.none)
    .map((check) => check.message)
    .join("; ")})`;

return (async () => {
  if (!window.axe) await loadAxe();
  if (theme) document.documentElement.dataset.theme = theme;

  // This rule is experimental, so axe skips it by default.
  const rules = { "label-content-name-mismatch": { enabled: true } };
  const options = theme ? { runOnly: ["color-contrast"] } : { rules };
  const results = await axe.run(document, { resultTypes: ["violations"], ...options });
  return results.violations.map(
    ({ id, nodes }) => `${id}: ${nodes.slice(0, 4).map(describe).join(", ")}`,
  );
})();
