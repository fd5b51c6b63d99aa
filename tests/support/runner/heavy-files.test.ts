import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { HEAVY_FILES, heavyFilesNotDrawn, pathOf } from '../heavy-files.js';

const paths = Object.values(HEAVY_FILES).flatMap(({ files }) => Object.keys(files).map(pathOf));
const seedsOfAMonth = Array.from({ length: 31 }, (_, day) => 20270101 + day);

beforeEach(() => vi.stubEnv('AISBF_CHECK_SAMPLE', ''));
afterEach(() => vi.unstubAllEnvs());

it('lists only files that exist', () => {
  expect(paths.filter((path) => !existsSync(join(import.meta.dirname, '../../..', path)))).toEqual([]);
});

it('draws every file within a month', () => {
  expect(paths.filter((path) => seedsOfAMonth.every((seed) => heavyFilesNotDrawn(seed).includes(path)))).toEqual([]);
});

it('draws some files of each group, within its budget', () => {
  for (const seed of seedsOfAMonth) {
    const notDrawn = heavyFilesNotDrawn(seed);
    for (const { budgetSeconds, files } of Object.values(HEAVY_FILES)) {
      const total = Object.entries(files).reduce((sum, [file, seconds]) => (notDrawn.includes(pathOf(file)) ? sum : sum + seconds), 0);
      expect(total).toBeGreaterThan(0);
      expect(total).toBeLessThanOrEqual(budgetSeconds);
    }
  }
});

it('takes every file in a nightly run', () => {
  vi.stubEnv('AISBF_CHECK_SAMPLE', 'all');
  expect(heavyFilesNotDrawn(1)).toEqual([]);
});
