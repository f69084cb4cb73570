// Helpers for the scripts in tests/hostile.rs.

const injected = (root) =>
  top.pwned
    ? "a script ran"
    : (root.querySelector(
        'img[src=x], [onerror], [onload], [onfocus], [href^=javascript], [src*="//pwned"]:not([src^=data])',
      )?.outerHTML ??
      [...root.querySelectorAll("script, style")].find((element) =>
        element.textContent.includes("pwned"),
      )?.outerHTML ??
      null);

const frame = () => new Promise(requestAnimationFrame);
const until = async (condition) => {
  const deadline = performance.now() + 20000;
  while (!condition()) {
    if (performance.now() > deadline) throw new Error(`timed out: ${condition}`);
    await frame();
  }
};

const $ = (selector) => document.querySelector(selector);
