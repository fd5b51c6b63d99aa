// The functions of a check are synchronous, and the IPC channel is not. So the runner process calls its parent over a pipe, one line each way.
import { readSync, writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import type { Duplex } from 'node:stream';
import { deserialize, serialize } from 'node:v8';
import { noop } from 'es-toolkit';
import { messageOf } from '../model/message-of.js';
import { packSecrets, unpackSecrets } from './secret-transfer.js';

/** The pipe follows the three standard streams and the IPC channel. */
export const CALLS_FD = 4;

type Returned<T> = { readonly value: T } | { readonly error: string };

const toLine = (value: unknown): string => `${serialize(packSecrets(value)).toString('base64')}\n`;
const fromLine = <T>(line: string): T => unpackSecrets(deserialize(Buffer.from(line, 'base64')));

export function serveCalls<Call>(pipe: Duplex, handle: (call: Call) => unknown): void {
  function replyTo(line: string): string {
    try {
      return toLine({ value: handle(fromLine(line)) });
    } catch (error) {
      return toLine({ error: messageOf(error) });
    }
  }
  // The pipe fails only if the runner process has ended, which its exit reports.
  createInterface({ input: pipe })
    .on('line', (line) => pipe.write(replyTo(line)))
    .on('error', noop);
  pipe.on('error', noop);
}

const chunk = Buffer.alloc(64 * 1024);

/** @throws what the parent has thrown, or if it has ended */
export function callParent<T>(call: unknown): T {
  writeFileSync(CALLS_FD, toLine(call));
  let line = '';
  while (!line.endsWith('\n')) {
    const length = readSync(CALLS_FD, chunk);
    if (length === 0) throw new Error('Vitest has exited');
    line += chunk.toString('ascii', 0, length);
  }
  const returned = fromLine<Returned<T>>(line);
  if ('error' in returned) throw new Error(returned.error);
  return returned.value;
}
