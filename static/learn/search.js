// Searches the questions, the course, the glossary and some features. The static pages and the
// playground's command palette both call `search`. `cargo xtask static-pages` writes the index.
//
// People type whole questions, so no word is required. A page scores for the terms anywhere in it
// (BM25), and again for how closely one of its titles resembles the query. Adjacent terms count as
// a further term, which tells "the leader crashes" from "the leader sees a follower crash".

import { term, words } from "./words.js";

// Per kind of page: a factor for its score, and the most results. Short answers come first.
const KINDS = {
  questions: { boost: 1, limit: 4 },
  chapters: { boost: 0.9, limit: 2 },
  terms: { boost: 0.7, limit: 2 },
  features: { boost: 0.7, limit: 2 },
  steps: { boost: 0.55, limit: 3 },
};
// The usual parameters of BM25: saturation and length normalization.
const K1 = 1.2;
const B = 0.75;
const PAIR_WEIGHT = 0.3;
const TITLE_WEIGHT = 2;
// The factor for a page whose title is the query, as "Term" is for "what is a term?".
const EXACT_BOOST = 2;
// The factor for a page that has the query among its other wordings.
const ALIAS_BOOST = 1.6;
// Shorter words have too many neighbors to correct.
const MIN_TYPO_LENGTH = 6;
// Results below this fraction of the best score are left out.
const CUTOFF = 0.25;
const MAX_QUERY_LENGTH = 500;

let download;

/** Resolves to the best pages, each with `url` (relative to the playground), `title`, `section` and `excerpt`. */
export async function search(query) {
  download ??= loadIndex().catch((error) => {
    // The next search tries again.
    download = undefined;
    throw error;
  });
  return (await download).search(query.slice(0, MAX_QUERY_LENGTH));
}

async function loadIndex() {
  const response = await fetch(new URL("search.json", import.meta.url));
  return new Index(await response.json());
}

const sum = (items, value) => [...items].reduce((total, item) => total + value(item), 0);
const termsOf = (text) => words(text).map(term);
const withPairs = (terms) => [
  ...terms,
  ...terms.slice(1).map((next, index) => `${terms[index]} ${next}`),
];

function count(items) {
  const counts = new Map();
  for (const item of items) counts.set(item, (counts.get(item) ?? 0) + 1);
  return counts;
}

/** Returns a word, and each way to drop one letter. Words that are one typo apart share a result. */
function deletions(word) {
  return [word, ...Array.from(word, (_, index) => word.slice(0, index) + word.slice(index + 1))];
}

/** Counts the terms and pairs in an entry of `search.json`. Its aliases count as further titles. */
function indexPage(kind, [url, title, section, text, aliases]) {
  const titles = [title, ...aliases].map(termsOf);
  const terms = [...titles, termsOf(text)].flatMap(withPairs);
  return { kind, url, title, section, text, titles, counts: count(terms), length: terms.length };
}

/** Returns the factor for a page whose title or alias consists of `terms`, in any order. */
function matchBoost(page, terms) {
  const key = (list) => [...new Set(list)].sort().join();
  const [title, ...aliases] = page.titles.map(key);
  if (title === key(terms)) return EXACT_BOOST;
  return aliases.includes(key(terms)) ? ALIAS_BOOST : 1;
}

class Index {
  #pages = [];
  /** The number of pages that contain each term. */
  #frequencies;
  /** Every word, the most frequent first. */
  #vocabulary;

  constructor(kinds) {
    for (const [kind, entries] of Object.entries(kinds)) {
      // A page's length is compared with the average of its kind.
      const pages = entries.map((entry) => indexPage(kind, entry));
      const average = sum(pages, (page) => page.length) / pages.length;
      this.#pages.push(
        ...pages.map((page) => ({ ...page, relativeLength: page.length / average })),
      );
    }

    this.#frequencies = count(this.#pages.flatMap((page) => [...page.counts.keys()]));
    const uses = count(this.#pages.flatMap((page) => words(`${page.title} ${page.text}`)));
    this.#vocabulary = [...uses.keys()].sort((a, b) => uses.get(b) - uses.get(a));
  }

  search(query) {
    const terms = words(query).map((word) => term(this.#complete(word)));
    // "What is Raft?" consists of words that are otherwise ignored.
    if (terms.length === 0 && /raft/i.test(query)) terms.push(term("consensus"));

    const ranked = this.#pages
      .map((page) => ({ ...page, score: this.#score(page, terms) }))
      .sort((a, b) => b.score - a.score);

    const results = [];
    for (const page of ranked.filter(({ score }) => score > CUTOFF * ranked[0].score)) {
      const ofItsKind = results.filter(({ kind }) => kind === page.kind);
      if (ofItsKind.length < KINDS[page.kind].limit) results.push(page);
    }

    return results.map(({ url, title, section, text }) => ({
      url,
      title,
      section,
      excerpt: text.split("\n")[0],
    }));
  }

  /** Completes a word that is still being typed, or corrects one mistake in it. */
  #complete(word) {
    if (this.#frequencies.has(term(word))) return word;
    const completion = this.#vocabulary.find((known) => known.startsWith(word));
    if (completion || word.length < MIN_TYPO_LENGTH) return completion ?? word;

    const variants = new Set(deletions(word));
    const isClose = (known) =>
      known[0] === word[0] && deletions(known).some((variant) => variants.has(variant));
    return this.#vocabulary.find(isClose) ?? word;
  }

  /** Returns the inverse document frequency of a term or a pair. */
  #weight = (key) => {
    const rarity = Math.log(1 + this.#pages.length / (this.#frequencies.get(key) ?? Infinity));
    return key.includes(" ") ? PAIR_WEIGHT * rarity : rarity;
  };

  #score(page, terms) {
    const saturation = K1 * (1 - B + B * page.relativeLength);
    const inText = sum(new Set(withPairs(terms)), (key) => {
      const uses = page.counts.get(key) ?? 0;
      return (this.#weight(key) * uses * (K1 + 1)) / (uses + saturation);
    });

    const inTitle = Math.max(
      ...page.titles.map((title) => this.#resemblance(withPairs(title), withPairs(terms))),
    );

    return KINDS[page.kind].boost * matchBoost(page, terms) * (inText + TITLE_WEIGHT * inTitle);
  }

  /** Returns the weight of the shared terms, reduced if they are a small part of either side. */
  #resemblance(title, terms) {
    const weigh = (keys) => sum(new Set(keys), this.#weight);
    const shared = weigh(title.filter((key) => terms.includes(key)));
    return shared && shared * Math.sqrt(shared / weigh([...title, ...terms]));
  }
}
