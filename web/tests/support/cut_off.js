// Evaluates to the text of each status or button that does not fit its box, or the screen.
[...document.querySelectorAll(".narration-text, .free-play button, .toolbar button")]
  .filter((element) => {
    const box = element.getBoundingClientRect();
    const overflows =
      element.scrollHeight > element.clientHeight + 1 ||
      element.scrollWidth > element.clientWidth + 1;
    return overflows || box.left < 0 || box.right > innerWidth || box.bottom > innerHeight;
  })
  .map((element) => element.textContent);
