import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { specs } from '../../../packages/aisbf-check/src/checks/verify/specs/check.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { SMALL_LAB } from '../../../tools/invent/small-lab.js';
import { aWorkspace } from '../../cli/command-line.js';
import { runAndReplay } from '../../support/live-and-replay.js';
import { AGENT_SCRIPT, expectAgentWorks } from '../../support/order-agent.js';

let lab: Lab;
beforeAll(async () => {
  lab = await startLab({ ...SMALL_LAB, nodes: 1, nodeKind: 'real' });
});
afterAll(() => lab?.stop());

it.each([false, true])('the OpenAI Agents SDK gets through a tool loop (stream: %s)', async (stream) => {
  await lab.upstreams.script(AGENT_SCRIPT);
  await expectAgentWorks(lab.clientOptions(), stream);
});

it.each([false, true])('a spec gets through the same loop (stream: %s)', async (stream) => {
  await lab.upstreams.script(AGENT_SCRIPT);
  const tools = ['get_order', 'get_parcel'].map((name) => ({ type: 'function', function: { name } }));
  const steps = [
    { chat: { model: 'beta/chat-model', prompt: 'When does order 4711 arrive?', tools, stream } },
    { chat: { toolResults: { get_order: { parcel: 12 } } } },
    { chat: { toolResults: { get_parcel: 'arrives on Monday' } }, expect: { content: 'On Monday.' } },
  ];
  await using workspace = await aWorkspace();
  const cluster = join(workspace.folder, 'aisbf-check.yaml');
  await writeFile(cluster, `${lab.clusterFile}specs: ${JSON.stringify([{ name: 'loop', as: 'ops', on: 'nodes', steps }])}\n`);
  const { view } = await runAndReplay({ cluster, env: lab.env, checks: [specs], allow: ['spends'] });
  expect(view.cases.map(({ result }) => result.reason)).toEqual(['every expectation is met']);
  const requests = await lab.upstreams.requests('beta');
  expect(requests.at(-1)?.body).toMatchObject({
    messages: [
      {},
      { tool_calls: [{ id: 'call_1' }] },
      { tool_call_id: 'call_1' },
      { tool_calls: [{ id: 'call_2' }] },
      { tool_call_id: 'call_2' },
    ],
  });
});
