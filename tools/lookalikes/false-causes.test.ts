import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readExpected } from '../corpus/store.js';
import { readWanted } from '../corpus/wanted.js';

/** The diagnosis still states a false cause for these lookalikes. Remove a name when its finding is corrected, and never add one. */
const KNOWN_FALSE_CAUSES: readonly string[] = [
  'outbound-proxy-cannot-resolve',
  'outbound-proxy-fails-sometimes',
  'provider-path-is-wrong',
  'sidecar-strips-cookies',
  'sidecars-rewrite-username',
  'user-token-also-listed-as-global',
  'web-filter-returns-login-page',
];

const CORPUS = join(import.meta.dirname, '../../fixtures/corpus');
// This test reads the stored results. tests/corpus/corpus.test.ts proves that the diagnosis still gives them.
const records = [...readExpected(CORPUS, 'lookalikes')];

const namesWith = (mistake: RegExp): readonly string[] =>
  records.filter(([, { wrong }]) => wrong.some((line) => mistake.test(line))).map(([name]) => name);

test('every record of a lookalike has a false cause that no title may state', () => {
  const wantedOf = readWanted(CORPUS, 'lookalikes');
  expect(records.length).toBeGreaterThanOrEqual(30);
  expect(records.map(([name]) => name).filter((name) => wantedOf(name)?.never === undefined)).toEqual([]);
});

test('no title or first check states the false cause of a lookalike, except the known ones', () => {
  expect(namesWith(/^(first check )?says /)).toEqual(KNOWN_FALSE_CAUSES);
});

test('no finding of a lookalike accuses an innocent component', () => {
  expect(namesWith(/^accuses /)).toEqual([]);
});
