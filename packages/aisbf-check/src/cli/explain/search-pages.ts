import MiniSearch from 'minisearch';
import type { Page } from './page.js';

const STOP_WORDS = new Set('a an and are as at be by for from has have in is it its of on or that the to was were with'.split(' '));

/** A word needs this many letters before its plural `s` is removed, and before it matches longer words that start with it. */
const MIN_STEM_LENGTH = 4;
/** A word needs this many letters before typos are tolerated. */
const MIN_FUZZY_LENGTH = 5;
/** This share of a word's letters may be misspelt. */
const MAX_TYPO_RATIO = 0.2;

/** Normalises a search term: `keys` and `key's` become `key`. Returns null for a stop word. */
function normaliseTerm(word: string): string | null {
  const plain = word.toLowerCase().replace(/['’]s$/, '');
  if (STOP_WORDS.has(plain)) return null;
  return plain.length >= MIN_STEM_LENGTH ? plain.replace(/(?<!s)s$/, '') : plain;
}

/** The score multiplier for each kind of page. Symptoms and findings (root causes) rank highest, because users search for causes. */
const BOOST: Readonly<Partial<Record<Page['kind'], number>>> = { symptom: 3, finding: 4 };

const boostOf = (page: Page | undefined): number => (page && BOOST[page.kind]) ?? 1;

export interface Hit {
  readonly page: Page;
  readonly score: number;
}

/** Searches the full text of the `explain` pages, and returns the best hit first. It tolerates small spelling mistakes. */
export function searchPages(query: string, pages: readonly Page[]): readonly Hit[] {
  const index = new MiniSearch({ fields: ['name', 'symptom', 'summary', 'text'], idField: 'position', processTerm: normaliseTerm });
  index.addAll(
    pages.map(({ id, kind, symptom, summary, text }, position) => ({
      position,
      name: id,
      // Many pages share a symptom, so its words are indexed only for the page of the symptom itself.
      symptom: kind === 'symptom' ? symptom : '',
      summary,
      text: kind === 'symptom' ? '' : text,
    })),
  );
  const found = index.search(query, {
    boost: { name: 3, symptom: 6, summary: 2 },
    boostDocument: (position) => boostOf(pages[Number(position)]),
    fuzzy: (word) => (word.length >= MIN_FUZZY_LENGTH ? MAX_TYPO_RATIO : false),
    prefix: (word) => word.length >= MIN_STEM_LENGTH,
    weights: { fuzzy: 0.3, prefix: 0.5 },
  });
  return found.flatMap(({ id, score }) => {
    const page = pages[Number(id)];
    return page === undefined ? [] : [{ page, score }];
  });
}

const wordsOf = (text: string): readonly string[] =>
  text
    .split(/[^\p{L}\p{N}]+/u)
    .map(normaliseTerm)
    .filter((word) => word !== null);

/** Returns the best hit if it is a symptom page and the query contains more than half of the symptom's words. */
export function matchingSymptom(query: string, hits: readonly Hit[]): Page | undefined {
  const best = hits[0]?.page;
  if (best?.kind !== 'symptom') return undefined;
  const queryWords = new Set(wordsOf(query));
  const symptomWords = wordsOf(best.symptom ?? '');
  const sharedWords = symptomWords.filter((word) => queryWords.has(word));
  return sharedWords.length > symptomWords.length / 2 ? best : undefined;
}
