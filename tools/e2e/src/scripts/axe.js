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
// axe concatenates the SVG text of a server's name and term, and then misses the result in the
// accessible name. A separate test checks those names.
const isFalsePositive = (violation, node) =>
  violation.id === "label-content-name-mismatch" &&
  document.querySelector(node.target.at(-1))?.closest("svg");
return (async () => {
  if (!window.axe) await loadAxe();
  if (theme) document.documentElement.dataset.theme = theme;
  const options = theme ? { runOnly: ["color-contrast"] } : {};
  const results = await axe.run(document, { resultTypes: ["violations"], ...options });
  return results.violations.flatMap((violation) => {
    const nodes = violation.nodes.filter((node) => !isFalsePositive(violation, node));
    return nodes.length ? [`${violation.id}: ${nodes.slice(0, 4).map(describe).join(", ")}`] : [];
  });
})();
