import { expect, test } from 'vitest';
import { aWorkspace, inChildProcess } from '../cli/command-line.js';

const CLUSTER = `nodes: [http://node.invalid]
identities: [{ id: ops, kind: global, token: "\${OPS}" }]
specs:
  - name: the agent reports the order
    as: ops
    steps:
      - chat:
          model: own/large
          prompt: Where is order 4711?
          tools: [{ type: function, function: { name: get_order } }, { type: function, function: { name: refund } }]
      - chat: { toolResults: { get_order: { status: shipped }, refund: refused } }
        expect: { content: { contains: It has shipped } }
      - chat: { reply: When will it arrive?, stream: true }
        expect: { toolCall: false }
`;

const LAB = ['lab', '--engine', 'native', '--cluster', 'aisbf-check.yaml'];
const GATE = ['gate', '--check', 'specs', '--allow', 'spends'];

test('a lab passes a conversation without a script, and the plan counts each turn', async () => {
  await using workspace = await aWorkspace(inChildProcess);
  await workspace.write('aisbf-check.yaml', CLUSTER);
  const { stdout, stderr, exitCode } = await workspace.run(...LAB, '--', ...GATE);
  expect(exitCode, stdout + stderr).toBe(0);
  expect((await workspace.runWith({ OPS: 'token' }, ...GATE, '--plan')).stdout).toMatch(/^ +3 +the specs$/m);
});

test('a wrong reply to a result is reproduced', async () => {
  await using workspace = await aWorkspace(inChildProcess);
  await workspace.write('aisbf-check.yaml', CLUSTER);
  await workspace.write('replies.yaml', '- { when: { turn: 2 }, text: No idea. }');
  expect((await workspace.run(...LAB, '--script', 'replies.yaml', '--', ...GATE, '--record', 'run.ndjson')).exitCode).toBe(1);
  const { stdout, stderr } = await workspace.run('reproduce', 'run.ndjson', '--engine', 'native', '--out', 'repro');
  expect(stdout, stderr).toMatch(/^(REPLAYED|REPRODUCED) .*wrong content \(spec "the agent reports the order", step 2\)/s);
});
