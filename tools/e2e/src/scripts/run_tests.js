// Replaces the file in the open Build tab, as another browser tab would, and runs its tests. Returns
// the kind and text of the result, and the milliseconds from the click until it was rendered.
const [stage, code] = arguments;
const find = (selector) => document.querySelector(selector);

return (async () => {
  localStorage.setItem("raftworks-build-stage", stage);
  localStorage.setItem("raftworks-build-file", code);
  localStorage.setItem("raftworks-build-failure", "null");
  dispatchEvent(new Event("focus"));
  await new Promise((soon) => setTimeout(soon));

  const earlier = find(".brief-text");
  const start = performance.now();
  const brief = await new Promise((resolve) => {
    const observer = new MutationObserver(() => {
      const brief = find("[data-brief=pass], [data-brief=failure], [data-brief=notice]");
      if (!brief || brief.contains(earlier)) return;
      observer.disconnect();
      resolve(brief);
    });
    observer.observe(document.body, { subtree: true, childList: true });
    find("[data-command=run-tests]").click();
  });

  return {
    ms: performance.now() - start,
    kind: brief.dataset.brief,
    headline: brief.querySelector("h1").textContent,
    text: brief.textContent,
    label: find("[data-part=run-label]")?.textContent,
    digest: brief.querySelector("[data-digest]")?.dataset.digest,
  };
})();
