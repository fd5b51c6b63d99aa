import MiniSearch from 'minisearch';
import type { Page } from './page.js';

const STOP_WORDS = new Set('a an and are as at be by for from has have in is it its of on or that the to was were with'.split(' '));

/** Normalises a search term: `keys` and `key's` become `key`. Returns null for a stop word. */
function normaliseTerm(word: string): string | null {
  const plain = word.toLowerCase().replace(/['’]s$/, '');
  if (STOP_WORDS.has(plain)) return null;
  return plain.length > 3 ? plain.replace(/(?<!s)s$/, '') : plain;
}

/** A user who describes a problem wants its cause, so symptoms and findings rank above checks and faults. */
const BOOST: Readonly<Partial<Record<Page['kind'], number>>> = { symptom: 3, finding: 4 };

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
    boostDocument: (position) => BOOST[pages[Number(position)]?.kind ?? 'check'] ?? 1,
    fuzzy: (word) => (word.length > 4 ? 0.2 : false),
    prefix: (word) => word.length > 3,
    weights: { fuzzy: 0.3, prefix: 0.5 },
  });
  return found.flatMap(({ id, score }) => {
    const page = pages[Number(id)];
    return page === undefined ? [] : [{ page, score }];
  });
}

const wordsOf = (text: string): readonly string[] => text.split(/[^\p{L}\p{N}]+/u).flatMap((word) => normaliseTerm(word) ?? []);

/** Returns the best hit if it is a symptom page and the query contains more than half of the symptom's words. */
export function matchingSymptom(query: string, hits: readonly Hit[]): Page | undefined {
  const best = hits[0]?.page;
  if (best?.kind !== 'symptom') return undefined;
  const queryWords = new Set(wordsOf(query));
  const symptomWords = wordsOf(best.symptom ?? '');
  return symptomWords.filter((word) => queryWords.has(word)).length * 2 > symptomWords.length ? best : undefined;
}
