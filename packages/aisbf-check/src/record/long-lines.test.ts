import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { healthy } from '../../testing/stored/records.js';
import { readRecord } from './reader.js';
import { splitLines } from './record-lines.js';

const LINE_LENGTH = 50_000_000;

// No clock is read. A reader that joins the line anew with each piece would copy 12 TB here, and never ends within the time limit of a test.
test('the work for a long line does not grow with the square of its length', async ({ signal }) => {
  const piece = 'x'.repeat(100);
  async function* pieces(): AsyncIterable<string> {
    for (let length = 0; length < LINE_LENGTH; length += piece.length) {
      if (length % 100_000 === 0) await setImmediate(undefined, { signal });
      yield piece;
    }
    yield '\nend';
  }
  const lengths: number[] = [];
  for await (const lines of splitLines(pieces())) lengths.push(...lines.map(({ length }) => length));
  expect(lengths).toEqual([LINE_LENGTH, 3]);
});

test('a record with an event of 50 MB is read whole', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-long-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const { started, decided, ended } = healthy();
  const events = [started, { ...decided, why: 'x'.repeat(LINE_LENGTH) }, ended];
  await writeFile(join(folder, 'long'), events.map((event) => `${JSON.stringify(event)}\n`).join(''));
  const record = await readRecord(join(folder, 'long'));
  expect([record.decided?.why.length, record.ended]).toEqual([LINE_LENGTH, ended]);
});
