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

test('a history written by a released commit opens with all its findings', () => {
  const file = join(folder, 'history.sqlite');
  copyFileSync(join(RELEASED, '87fd6f3/history/history.sqlite'), file);
  const { version: _, ...then } = JSON.parse(readFileSync(join(RELEASED, '87fd6f3/history/history.json'), 'utf8'));
  using store = new HistoryStore(file);
  expect(historyOf(store, 'three', '2026-01-01')).toMatchObject(then);
});
