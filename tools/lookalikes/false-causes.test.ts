import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readExpected } from '../corpus/store.js';
import { readWanted } from '../corpus/wanted.js';

const CORPUS = join(import.meta.dirname, '../../fixtures/corpus');
// This test reads the stored results. tests/diagnosis/corpus/corpus.test.ts proves that the diagnosis still gives them.
const records = [...readExpected(CORPUS, 'lookalikes')];

const namesWith = (mistake: RegExp): readonly string[] =>
  records.filter(([, { wrong }]) => wrong.some((line) => mistake.test(line))).map(([name]) => name);

test('every record of a lookalike has a false cause that no title may state', () => {
  const wantedOf = readWanted(CORPUS, 'lookalikes');
  expect(records.length).toBeGreaterThanOrEqual(30);
  expect(records.map(([name]) => name).filter((name) => wantedOf(name)?.never === undefined)).toEqual([]);
});

test('no title or first check states the false cause of a lookalike', () => {
  expect(namesWith(/^(first check )?says /)).toEqual([]);
});

test('no finding of a lookalike accuses an innocent component', () => {
  expect(namesWith(/^accuses /)).toEqual([]);
});
