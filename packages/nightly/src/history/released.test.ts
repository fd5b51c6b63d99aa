import { copyFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { historyOf } from './history.js';
import { HistoryStore } from './store.js';

const RELEASED = join(import.meta.dirname, '../../../../fixtures/released');

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'aisbf-check-history-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

test.each(['87fd6f3', '6247466b'])('a history written by %s opens with all its findings', (commit) => {
  const file = join(folder, 'history.sqlite');
  copyFileSync(join(RELEASED, commit, 'history/history.sqlite'), file);
  const { version: _, ...then } = JSON.parse(readFileSync(join(RELEASED, commit, 'history/history.json'), 'utf8'));
  using store = new HistoryStore(file);
  expect(historyOf(store, then.cluster, '2026-01-01')).toMatchObject(then);
});
