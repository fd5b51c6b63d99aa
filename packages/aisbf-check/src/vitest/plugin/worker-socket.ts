import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { PluginRequest, Reply } from './protocol.js';

export interface WorkerSocket {
  readonly path: string;
  close(): void;
}

/**
 * Serves the requests of Vitest's workers on a local socket that only this user can open. Vitest has no channel between plugins and workers.
 * Vite's `transform` hook is no substitute, because a worker also asks later, for each retry.
 */
export async function listenForWorkers(handleRequest: (request: PluginRequest) => Promise<Reply>): Promise<WorkerSocket> {
  const folder = mkdtempSync(join(tmpdir(), 'aisbf-'));
  const path = process.platform === 'win32' ? join('\\\\?\\pipe', folder) : join(folder, 'socket');
  const server = createServer((socket) => {
    // A request is one line. It cannot end with the stream, because a pipe of Windows closes in both directions at once.
    let line = '';
    socket.setEncoding('utf8').on('data', async (chunk: string) => {
      line += chunk;
      if (!chunk.endsWith('\n')) return;
      const request: PluginRequest = JSON.parse(line);
      socket.end(JSON.stringify(await handleRequest(request)));
    });
    // A worker that Vitest has ended needs no reply.
    socket.on('error', () => socket.destroy());
  });
  function close(): void {
    process.off('exit', close);
    server.close();
    rmSync(folder, { recursive: true, force: true });
  }
  process.on('exit', close);
  await once(server.unref().listen(path), 'listening');
  return { path, close };
}
