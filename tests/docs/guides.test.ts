import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

/** A guide is split at about 1,200 words. The margin lets a full guide take a correction. */
const MAX_WORDS = 1300;

const docs = new URL('../../docs/', import.meta.url);
const read = (name: string): string => readFileSync(new URL(name, docs), 'utf8');
const pagesIn = (folder: string): readonly string[] =>
  readdirSync(new URL(folder, docs)).filter((name) => name.endsWith('.md') && name !== 'README.md');

/** Code blocks count too, but the punctuation of tables and YAML does not. */
const wordsIn = (text: string): number => text.split(/\s+/).filter((word) => /[\p{L}\p{N}]/u.test(word)).length;

const guides = pagesIn('./');
const contents = read('README.md');

test.each(guides)('%s is short enough for one task', (name) => {
  expect(wordsIn(read(name)), 'Please split the guide, or move its special cases into the reference.').toBeLessThanOrEqual(MAX_WORDS);
});

test('the contents list every guide and every page of the reference', () => {
  const pages = [...guides, ...pagesIn('reference/').map((name) => `reference/${name}`)];
  expect(pages.filter((page) => !contents.includes(`](${page})`))).toEqual([]);
});

test('no guide has the name of a page of the reference, which explain would print in its place', () => {
  expect(pagesIn('reference/').filter((name) => guides.includes(name))).toEqual([]);
});

test('each of the pages that a newcomer reads in order ends with a link to the next', () => {
  const inOrder = [...contents.matchAll(/^\d\. \[[^\]]+\]\(([^)]+)\)/gm)].map(([, page = '']) => page);
  expect(inOrder).toHaveLength(5);
  const nextPages = inOrder.slice(0, -1).map((page) => /^Next: \[[^\]]+\]\(([^)]+)\)\.\n$/m.exec(read(page))?.[1]);
  expect(nextPages).toEqual(inOrder.slice(1));
});
