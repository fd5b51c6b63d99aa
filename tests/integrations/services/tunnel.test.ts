import { once } from 'node:events';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { Worker } from 'node:worker_threads';
import { expect, onTestFinished, test } from 'vitest';
import { proxyAgents } from '../../../packages/aisbf-check/src/report/outbound/proxy-agents.js';
import { certificateFor } from '../../support/certificates.js';

/** A proxy that is also its target. It has its own thread, so that it responds while the test's thread is blocked. */
const PROXY = `
const { parentPort, workerData } = require('node:worker_threads');
const target = require('node:https').createServer(workerData, (request, response) => request.pipe(response));
const proxy = require('node:http').createServer().listen(0, '127.0.0.1', () => parentPort.postMessage(proxy.address().port));
proxy.on('connect', (_, socket) => {
  socket.write('HTTP/1.1 200 OK\\r\\n\\r\\n');
  target.emit('connection', socket);
});`;

test('a request through a proxy is sent if the TLS handshake is answered before a busy process goes on', async () => {
  const pems = certificateFor('service.test', 1);
  const proxy = new Worker(PROXY, { eval: true, workerData: pems });
  onTestFinished(async () => void (await proxy.terminate()));
  const [port] = await once(proxy, 'message');
  const { httpsAgent: agent } = proxyAgents({ HTTPS_PROXY: `http://127.0.0.1:${port}` }, { ca: pems.cert });
  const connect = agent.createConnection.bind(agent);
  agent.createConnection = (options, done) =>
    connect(options, (error, socket) => {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300);
      done?.(error, socket);
    });
  const [response] = await once(request('https://service.test/', { agent, method: 'PUT' }).end('x'.repeat(1e6)), 'response');
  expect([response.statusCode, await text(response)]).toEqual([200, 'x'.repeat(1e6)]);
});
