// Returns up to 12 untranslated English strings on a German page. Skips code, scenario keywords,
// elements marked with another `lang`, and the keywords that an error message suggests.
const english = /(?<![\w-])(the|and|are|with|not|you|your|this|that|from|has|have|it|its|to|of|by|is|entry|entries|votes?|leads?|leader's|answers?|reads?|writes?|cut|undo|play|nobody|nothing|server's|heartbeat timeout|election|committed|client's|log's|term's|switch|rules?|save|show|close|done|waits?|down|paused|selected|event)(?![\w-])/i;
const skipped = "textarea, pre, kbd, code, script, noscript, [lang]:not(html):not([lang=de]), [data-part=offers]";
// German engineers use these English nouns. See view/locales/de/README.md.
const loanwords = /Split Votes?|Torn Write|Writes|Write \w+ =/g;
// The tasks of the Build tab are plain text, and name parts of the API.
const apiNames = /answer\(read\)|Array entries/g;
// The arguments are the names of the properties, which are not translated. One name may contain
// another, so the longest go first.
const properties = [...arguments].sort((a, b) => b.length - a.length);
const withoutProperties = (text) => properties.reduce((rest, name) => rest.replaceAll(name, ""), text);
const found = new Set();
const check = (text) => {
  const match = withoutProperties(text ?? "").replace(/eines von .*/gs, "").replace(loanwords, "").replace(apiNames, "").match(english);
  if (match) found.add(`English: ${match[0]} in ${text.trim().slice(0, 90)}`);
};
const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_ELEMENT | NodeFilter.SHOW_TEXT);
for (let node = walker.nextNode(); node; node = walker.nextNode()) {
  const isText = node.nodeType === Node.TEXT_NODE;
  if ((isText ? node.parentElement : node).closest(skipped)) continue;
  if (isText) check(node.data);
  else for (const name of ["title", "aria-label", "placeholder", "aria-valuetext"]) check(node.getAttribute(name));
}
return [...found].slice(0, 12);
