// Reloads a page whose build the host has replaced, and whose files are therefore missing. The page
// may have come from a cache, or have been open during the deployment. This script is outside the
// build folder, so that every page finds it.
(() => {
  "use strict";
  const { build, modules } = document.documentElement.dataset;
  /** The playground needs up to this long to write a change into the URL, which restores its state. */
  const URL_DELAY_MS = 1000;
  let isChecking = false;

  /** Downloads this page past the cache, and returns the build that it names now. */
  async function hostedBuild() {
    const response = await fetch(document.baseURI, { cache: "reload" });
    return response.ok && /build-[\da-f]{16}/.exec(await response.text())?.[0];
  }

  /** @param {Partial<CustomEvent<() => void>>} event Its `detail` is called if the build is current. */
  async function reloadIfReplaced({ detail }) {
    // If a reload has not let the page start, a second one would not either.
    const [load] = /** @type {PerformanceNavigationTiming[]} */ (
      performance.getEntriesByType("navigation")
    );
    const isRunning = "raftworks" in window;
    if (isChecking || (load?.type === "reload" && !isRunning)) return;

    isChecking = true;
    const hosted = await hostedBuild().catch(() => false);
    if (!hosted || hosted === build) {
      isChecking = false;
      detail?.();
    } else if (modules || frameElement?.hasAttribute("data-preloaded")) {
      // A <raft-playground> restarts its own frame.
      const failure = "The player has been updated. Restarting…";
      parent.postMessage({ raftworks: 1, failure, isDownload: true }, "*");
    } else {
      setTimeout(() => location.reload(), isRunning ? URL_DELAY_MS : 0);
    }
  }

  // The error event of a script or a style sheet does not bubble. That of a player has a `detail`.
  addEventListener("error", (event) => event.target !== window && reloadIfReplaced({}), true);
  addEventListener("raftworks:retry", reloadIfReplaced);
})();
