// Applies the theme that the user has chosen in the playground, on every page of the site except
// the embedded player. The script blocks rendering, so that the other theme never shows.
(() => {
  "use strict";
  // `web/src/platform/color_theme.rs` writes this key.
  const THEME_KEY = "raftworks-theme";

  function applyTheme() {
    try {
      const theme = localStorage.getItem(THEME_KEY);
      const { dataset } = document.documentElement;
      if (theme === "light" || theme === "dark") dataset.theme = theme;
      else delete dataset.theme;
    } catch {
      // Storage is disabled.
    }
  }

  applyTheme();
  // The theme may be switched in another browser tab, or before Back returns to a cached page.
  window.addEventListener("storage", ({ key }) => {
    if (key === THEME_KEY || key === null) applyTheme();
  });
  window.addEventListener("pageshow", ({ persisted }) => {
    if (persisted) applyTheme();
  });
})();
