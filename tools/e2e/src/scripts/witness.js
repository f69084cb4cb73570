// Records errors in `window.witness`. The test server inserts this script after `<head>`.
window.witness = [];
const note = (...words) => window.witness.push(words.map(String).join(" "));

addEventListener(
  "error",
  (event) =>
    // A player writes its own error to the console too.
    event instanceof CustomEvent ||
    note(
      event.message || `not loaded: ${event.target.src ?? event.target.href}`,
      event.error?.stack ?? "",
    ),
  true,
);
addEventListener("unhandledrejection", (event) => note(event.reason, event.reason?.stack ?? ""));
addEventListener("securitypolicyviolation", (event) =>
  note("the content policy:", event.violatedDirective, event.blockedURI),
);

for (const level of ["error", "warn"]) {
  const say = console[level];
  console[level] = (...words) => {
    note(...words);
    say(...words);
  };
}
