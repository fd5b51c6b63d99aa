import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { expect } from 'vitest';
import { parse, stringify } from 'yaml';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { createHttpForwarder } from '../../packages/lab/src/components/net/http-proxy.js';
import { listenOnLoopback } from '../../packages/lab/src/components/net/http-server.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import type { EngineName } from '../../packages/lab/src/model/lab-options.js';
import { labFrom } from '../../packages/lab/src/uses/reproduce/index.js';
import { aWorkspace, inChildProcess } from '../cli/command-line.js';
import { chatAs } from '../lab/client.js';
import { inWorkspace } from '../lab/in-workspace.js';

const MODEL = 'beta/chat-model';
const QUESTION = 'How long can I return an order?';

/** Sends the application's chat to the balancer once for each node. Returns the responses sorted, because any node may be the first. */
export async function applicationGets(lab: Lab, model = MODEL): Promise<readonly string[]> {
  const responses: string[] = [];
  for (const _node of lab.nodes) {
    // The suffix keeps the chat out of the response cache.
    const { status, text } = await chatAs(lab, lab.balancer.url, 'ops', model, `${QUESTION} (${randomUUID()})`);
    responses.push(status === 200 ? '200' : `${status} ${text}`);
  }
  return responses.toSorted();
}

/** Runs the gate with the application's chat as a spec, reproduces its record, and starts the lab that `reproduce` wrote. */
export async function reproducedLab(broken: Lab, engine: EngineName, ...gateOptions: readonly string[]): Promise<Lab> {
  await using workspace = await aWorkspace(engine === 'native' ? inWorkspace : inChildProcess);
  const { nodes, entry, identities } = parse(broken.clusterFile);
  const specs = [{ name: 'returns', as: 'ops', chat: { model: MODEL, prompt: QUESTION } }];
  await workspace.write(
    'aisbf-check.yaml',
    stringify({ nodes, entry, identities: identities.filter(({ id }: { id: string }) => id === 'ops'), specs, allow: ['spends'] }),
  );
  const gate = await workspace.runWith(broken.env, 'gate', ...gateOptions, '--record', 'run.ndjson');
  expect(gate.exitCode, gate.stdout + gate.stderr).toBe(1);
  const { stdout, stderr } = await workspace.run('reproduce', 'run.ndjson', '--engine', engine, '--out', 'repro');
  expect(stdout, stderr).toMatch(/^REPLAYED with the recorded responses\n/);
  return startLab({ ...(await labFrom(join(workspace.folder, 'repro'))), engine });
}

export const DISK_FULL = '{"detail":"[Errno 28] No space left on device"}';

/** Makes a node fail every chat with an error that no fault of the lab has. */
export async function fillDisk(lab: Lab, id: string): Promise<AsyncDisposable> {
  const { own, wires } = lab.node(id);
  const forward = createHttpForwarder((response) => response.destroy());
  const { port, close } = await listenOnLoopback((request, response) => {
    if (request.url?.endsWith('/chat/completions') !== true) return forward(response, { to: own });
    request.resume().on('end', () => response.writeHead(507, { 'content-type': 'application/json', server: 'uvicorn' }).end(DISK_FULL));
  });
  for (const wire of [wires.client, wires.balancer]) wire.retarget({ host: own.host, port });
  return {
    async [Symbol.asyncDispose]() {
      for (const wire of [wires.client, wires.balancer]) wire.retarget(own);
      await close();
    },
  };
}
