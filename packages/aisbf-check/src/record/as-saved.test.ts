import { readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { brotliCompressSync, gunzipSync, gzipSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { readRecord, readStart, recordOf } from './reader.js';

const stored = join(import.meta.dirname, '../../../../fixtures/released/87fd6f3/records/redis-down.ndjson.gz');
const all = gunzipSync(readFileSync(stored)).toString().trim().split('\n');
const lines = [...all.slice(0, 2), ...all.slice(-20)];
const text = `${lines.join('\n')}\n`;
const events = lines.map((line): unknown => JSON.parse(line));

async function saved(name: string, bytes: string | Buffer): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-saved-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, name), bytes);
  return join(folder, name);
}

test.each([
  ['notepad', `\ufeff${text.replaceAll('\n', '\r\n')}\r\n \r\n`],
  ['powershell', Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['returns', text.replaceAll('\n', '\r')],
  ['gzip', gzipSync(text)],
  ['brotli.br', brotliCompressSync(text)],
  ['indented', events.map((event) => JSON.stringify(event, null, 2)).join('\n')],
  ['array', JSON.stringify(events, null, '\t')],
  ['fenced', `\`\`\`json\n${text}\`\`\`\n`],
])('a record is read as it was written: %s', async (name, bytes) => {
  const path = await saved(name, bytes);
  expect(await readRecord(path)).toEqual({ ...recordOf(events), path });
  expect(await readStart(path)).toEqual(recordOf(events).started);
});

test.each([
  ['packed with ZIP', 'PK\x03\x04'],
  ['neither UTF-8 nor UTF-16', Buffer.from(text.replace('alice', 'jürgen'), 'latin1')],
  ['unexpected end of file', gzipSync(text).subarray(0, 500)],
  ['line 23 is invalid', `${text}{"type":NaN}\n`],
  ['line 3 is invalid', `# remark\n${lines[0]}\n{"type":"obs\n${lines[1]}\n`],
])('a damaged record is rejected: %s', async (message, bytes) => {
  await expect(readRecord(await saved('record', bytes))).rejects.toThrow(message);
});
