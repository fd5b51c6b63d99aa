import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import type { PluginRequest } from '../../../packages/aisbf-check/src/vitest/plugin/protocol.js';
import { listenForWorkers } from '../../../packages/aisbf-check/src/vitest/plugin/worker-socket.js';

test('a request needs no half-closed socket, and may be split inside a character', async () => {
  const received: PluginRequest[] = [];
  const server = await listenForWorkers(async (request) => {
    received.push(request);
    return { type: 'tags', tagSets: [['größe']] };
  });
  onTestFinished(server.close);
  // This is longer than several chunks, whose size is no multiple of the 3 bytes of the character.
  const request: PluginRequest = { type: 'tests', file: `${'試'.repeat(100_000)}\n.yaml`, deselectedTags: [] };
  const socket = connect(server.path);
  socket.write(`${JSON.stringify(request)}\n`);
  expect(JSON.parse(await text(socket))).toEqual({ type: 'tags', tagSets: [['größe']] });
  expect(received).toEqual([request]);
});
