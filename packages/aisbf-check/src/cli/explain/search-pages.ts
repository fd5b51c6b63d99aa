import { escapeRegExp, omit, orderBy, uniqBy } from 'es-toolkit';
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

/** Unlike the default of MiniSearch, this also splits at the backticks around a key. */
const tokenize = (text: string): string[] => text.split(/[^\p{L}\p{N}]+/u);

const wordsOf = (text: string): readonly string[] => tokenize(text).flatMap((word) => normaliseTerm(word) ?? []);

/** Returns the best hit if it is a symptom page and the query contains more than half of the symptom's words. */
export function matchingSymptom(query: string, hits: readonly Hit[]): Page | undefined {
  const best = hits[0]?.page;
  if (best?.kind !== 'symptom') return undefined;
  const queryWords = new Set(wordsOf(query));
  const symptomWords = wordsOf(best.symptom ?? '');
  const sharedWords = symptomWords.filter((word) => queryWords.has(word));
  return sharedWords.length > symptomWords.length / 2 ? best : undefined;
}

/** The score multiplier for a section that has the query as it was typed. */
const EXACT_BOOST = 3;
/** Users search for causes, and the long tables of the reference have the words of nearly every symptom. */
const FINDING_BOOST = 2;
/** Nearly every question or guide has these words, so they tell no guide from another. */
const COMMON_WORDS = /^(how|what|why|where|can|do|does|i|my|we|our|tests?)$/i;
/** Gives `waive`, `waived` and `waiving` one form. */
const stemOf = (word: string) => (COMMON_WORDS.test(word) ? null : normaliseTerm(word)?.replace(/(?<=.{3})(ing|ed|e)$/, ''));

/** Returns true if the text has the query as it was typed, apart from case, and not only inside a longer name. */
export const mentions = (text: string, query: string): boolean =>
  // A pasted log is too long for a regular expression.
  query.length <= text.length && new RegExp(`(?<!\\w-?)${escapeRegExp(query)}(?!-?\\w)`, 'i').test(text);

export interface SectionHit extends Hit {
  /** The heading of the page's best section. It is absent if that section opens the page. */
  readonly section?: string;
}

/** The summary of a finding comes from this section. */
const OPENING_HEADING = 'What happened';

function sectionsOf(page: Page) {
  // The text of a guide or a topic may repeat parts of other guides.
  const text = page.kind === 'guide' || page.kind === 'topic' ? page.ownText : page.text;
  return (text?.split(/^#{2,} /m) ?? []).map((section, index) => {
    const [heading = ''] = section.split('\n', 1);
    return { page, text: section, ...(index > 0 && heading !== OPENING_HEADING && { section: heading.replaceAll('`', '') }) };
  });
}

/** Scores pages of all kinds on one scale, and returns the best first. A page scores as its best section, so a long page gains nothing. */
export function searchSections(query: string, pages: readonly Page[]): readonly SectionHit[] {
  const sections = pages.flatMap(sectionsOf);
  // The first cell of a table's row defines a key or an option, so it counts like a heading.
  const headingsOf = (text: string) => text.match(/^.*|(?<=\n\| )`.*?(?= \|)/g)?.join(' ');
  const index = new MiniSearch({ fields: ['title', 'headings', 'text'], tokenize, processTerm: stemOf });
  index.addAll(sections.map(({ page, text }, id) => ({ id, title: `${page.id} ${page.summary}`, headings: headingsOf(text), text })));
  const isExact = sections.map(({ text }) => mentions(text, query));
  const found = index.search(query, {
    boost: { title: 2, headings: 2 },
    boostDocument: (id) => (isExact[Number(id)] ? EXACT_BOOST : 1) * (sections[Number(id)]?.page.kind === 'finding' ? FINDING_BOOST : 1),
    prefix: (word) => word.length >= MIN_STEM_LENGTH,
  });
  // The parts of a name such as `--fail-on` say little, so the sections with the whole name score above all others.
  const nameBonus = /^\S+[-_.]\S+$/.test(query) ? (found[0]?.score ?? 0) : 0;
  const hits = found.flatMap(({ id, score }) => {
    const section = sections[Number(id)];
    return section === undefined ? [] : { ...omit(section, ['text']), score: score + (isExact[Number(id)] ? nameBonus : 0) };
  });
  return uniqBy(orderBy(hits, ['score'], ['desc']), ({ page }) => page);
}

/** A cause that scores less than this share of the best section has only a common word of the query. */
const MIN_SHARE_OF_BEST = 0.1;

/**
 * Ranks causes and guides in one list. The causes keep their order, which tolerates typos and prefers findings.
 * @param sections the result of {@link searchSections}
 */
export function rankTogether(
  causes: readonly Page[],
  guides: readonly SectionHit[],
  sections: readonly SectionHit[],
): readonly SectionHit[] {
  const minScore = (sections[0]?.score ?? 0) * MIN_SHARE_OF_BEST;
  // A cause without a section was found despite a typo.
  const related = causes
    .map((page) => sections.find((hit) => hit.page === page) ?? { page, score: minScore })
    .filter(({ score }) => score >= minScore);
  const scores = related.map(({ score }) => score).toSorted((a, b) => b - a);
  return orderBy([...related.map((hit, index) => ({ ...hit, score: scores[index] ?? 0 })), ...guides], ['score'], ['desc']);
}
