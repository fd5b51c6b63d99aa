import { appendFileSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ChatLog } from './chat-log.js';

const chat = (untilMs: number, providers = ['oak']) => ({ providers, calls: 1, untilMs });

test('a chat counts until its time, and a later entry replaces it', () => {
  const log = new ChatLog();
  log.set('a', chat(100));
  log.set('b', chat(100));
  log.set('b', chat(200));
  expect(log.countingAt(99)).toEqual([chat(100), chat(200)]);
  expect(log.countingAt(100)).toEqual([chat(200)]);
});

test("logs with the same file see each other's chats, but no line that is still being written", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'chat-log-'));
  const file = join(folder.path, 'chats.ndjson');
  const [first, second] = [new ChatLog(file), new ChatLog(file)];
  expect(second.countingAt(0)).toEqual([]);
  first.set('a', chat(100, ['größe']));
  appendFileSync(file, '["b",{"calls":2,');
  expect(second.countingAt(0)).toEqual([chat(100, ['größe'])]);
  appendFileSync(file, '"untilMs":300}]\n');
  first.set('a', chat(0));
  expect(second.countingAt(0)).toEqual([{ calls: 2, untilMs: 300 }]);
});
