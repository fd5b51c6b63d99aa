import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { HEAVY_FILES, pathOf } from '../heavy-files.js';
import { QUICK_FILES } from '../quick-files.js';

it('lists only files that exist', () => {
  expect(QUICK_FILES.filter((path) => !existsSync(join(import.meta.dirname, '../../..', path)))).toEqual([]);
});

it('lists no heavy file, so that --all always includes the quick run', () => {
  const heavyPaths = Object.values(HEAVY_FILES).flatMap(({ files }) => Object.keys(files).map(pathOf));
  expect(QUICK_FILES.filter((path) => heavyPaths.includes(path))).toEqual([]);
});
