// Reads the static pages as a browser without scripts does, and returns their defects. Lychee checks
// the links into the book.
const [root] = arguments;
const ON_EVERY_PAGE = [
  "h1",
  ...["title", "description", "image"].map((name) => `[property='og:${name}']:not([content=''])`),
];
const ON_AN_ANSWER = [".answer p", "raft-playground svg", "noscript", "#legend a", ".links a"];

return (async () => {
  const findings = [];
  const urls = new Set(["learn/", "challenge/"].map((path) => root + path));
  let answers = 0;
  for (const url of urls) {
    const response = await fetch(url);
    const html = await response.text();
    if (!response.ok || !url.startsWith(root)) findings.push(`broken link: ${url}`);
    if (!url.endsWith("/") || url === root) continue;

    const page = new DOMParser().parseFromString(html, "text/html");
    const isAnswer = /questions\/.+/.test(url);
    if (isAnswer) answers++;
    for (const selector of ON_EVERY_PAGE.concat(isAnswer ? ON_AN_ANSWER : [])) {
      if (!page.querySelector(selector)) findings.push(`${url} lacks ${selector}`);
    }

    for (const link of page.querySelectorAll("[href], [src]")) {
      const { origin, pathname } = new URL(
        link.getAttribute("href") ?? link.getAttribute("src"),
        url,
      );
      if (origin === location.origin && !pathname.includes("/book/")) urls.add(origin + pathname);
    }
  }

  if (answers < 25) findings.push(`only ${answers} answers are linked`);
  return findings;
})();
