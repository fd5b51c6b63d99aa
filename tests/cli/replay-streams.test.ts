import { expect, test } from 'vitest';
import { type Respond, startCluster, stream } from '../runner/specs/scripted-cluster.js';
import { respondWith } from '../runner/specs/scripted-providers.js';
import { aWorkspace } from './command-line.js';

const spec = (name: string): string =>
  `- { name: ${name}, as: ops, chat: { model: rotation/turns, prompt: "${name}", stream: true }, expect: { content: ok } }\n`;

/** Two members with equal model names take turns on each node. The second is wrong in the streams of one prompt. */
async function startShop(specFile: string, wrongPrompt: string) {
  const state = { turns: new Map<string, number>(), firstTurn: 0, isRepaired: false };
  const respond: Respond = (request) => {
    if (request.url === '/api/v1/providers')
      return { json: { providers: { east: { type: 'kilo', endpoint: null }, west: { type: 'kilo', endpoint: null } } } };
    return respondWith(({ node, model, prompt }) => {
      if (model !== 'rotation/turns') return undefined;
      const turn = state.turns.get(node) ?? state.firstTurn;
      state.turns.set(node, turn + 1);
      return stream([{ content: turn % 2 === 1 && prompt.startsWith(wrongPrompt) && !state.isRepaired ? 'No idea.' : 'ok' }]);
    })(request);
  };
  const { cluster, env } = await startCluster(specFile, respond);
  return { state, env, options: ['--cluster', cluster, '--allow', 'spends'] };
}

test.each([
  ['the only streamed spec', spec('hello'), 'hello'],
  ['a later streamed spec', spec('hello') + spec('goodbye'), 'goodbye'],
])('replay shows whether a member is still wrong in %s, although each node begins with the other member', async (_, specFile, name) => {
  await using workspace = await aWorkspace();
  const { state, env, options } = await startShop(specFile, name);
  const runFromTurn = (firstTurn: number, ...words: string[]) => {
    Object.assign(state, { firstTurn, turns: new Map() });
    return workspace.runWith(env, ...words, ...options);
  };
  expect(await runFromTurn(1, 'gate', '--spec', name, '--record', 'red.ndjson')).toMatchObject({ exitCode: 1 });
  expect(await runFromTurn(0, 'replay', 'red.ndjson')).toMatchObject({ exitCode: 1, stdout: expect.not.stringContaining('FIXED') });
  state.isRepaired = true;
  for (const firstTurn of [0, 1]) expect(await runFromTurn(firstTurn, 'replay', 'red.ndjson')).toMatchObject({ exitCode: 0 });
});
