import { expect, test } from 'vitest';
import { specs } from '../../../packages/aisbf-check/src/checks/verify/specs/check.js';
import { type RunChecksOptions, runChecks } from '../../../packages/aisbf-check/src/run/run-checks.js';
import { TimeLimitError } from '../../../packages/aisbf-check/src/runner/time-limit.js';
import { completion, type Respond, startCluster } from './scripted-cluster.js';
import { type Chat, errorOf, respondWith, specOn } from './scripted-providers.js';

const from = (model: string) => completion({ content: 'ok' }, { object: 'chat.completion', created: 1, model });

test.for([
  ['Ctrl-C', 'rotation/east-first', 'rotation/east-first', ['east/big']],
  ['Ctrl-C', 'rotation/turns', 'east/big', ['east/big']],
  ['the time-out', 'rotation/east-first', 'rotation/east-first', []],
] as const)('after %s in a spec of %s, a chat with %s that east rejects is followed by %j', async ([stop, route, stopAt, resets]) => {
  const controller = new AbortController();
  const later: Chat[] = [];
  const respond = respondWith((chat) => {
    const { model, isBuiltIn } = chat;
    if (controller.signal.aborted) later.push(chat);
    if (!isBuiltIn && model === stopAt) controller.abort(stop === 'Ctrl-C' ? 'SIGINT' : new TimeLimitError(stop));
    if (model !== 'east/big') return from('small');
    return isBuiltIn ? from('big') : errorOf(400, 'no such tool');
  });
  const { cluster, env } = await startCluster(specOn(route), respond, { nodeIds: ['n1'] });
  await runChecks({ cluster, env, checks: [specs], allow: ['spends'], signal: controller.signal });
  expect(controller.signal.aborted).toBe(true);
  expect(later).toMatchObject(resets.map((model) => ({ model, isBuiltIn: true })));
});

type Options = RunChecksOptions & { readonly clusterKeys?: string };

async function runSpecs(file: string, respond: Respond, options: Options) {
  const { cluster, env, received } = await startCluster(file, respond, options);
  const run = await runChecks({ cluster, env, checks: [specs], ...options });
  return { ...run, received, exitCode: run.document.exitCode };
}

const WRONG = 'expect: { content: Paris }';
const waiver = (finding: string, culprit: string): string =>
  `waivers: [{ finding: ${finding}, culprits: [${culprit}], reason: known, expires: 2999-01-01 }]`;

/** Only n1 says Rome, and each node says Oslo from its second chat on. */
async function runWithBail(keys: string, options: Options = {}) {
  const called = new Set<string>();
  const respond = respondWith(({ node }) => {
    const content = `${node === 'n1' ? 'Rome' : 'Bern'} ${called.has(node) ? 'Oslo' : ''}`;
    called.add(node);
    return completion({ content });
  });
  const file = `- { name: a, as: ops, chat: { model: east/big, prompt: hi }, ${keys} }\n- { name: b, as: ops, chat: { model: east/big, prompt: later } }`;
  const run = await runSpecs(file, respond, { allow: ['spends'], first: true, ...options });
  return { ...run, hasStopped: !run.received.some(({ body }) => body.includes('later')) };
}

test.for([
  ['is wrong everywhere', WRONG, '', true, 1],
  ['is right on one node', 'expect: { content: { contains: Rome } }', '', false, 1],
  ['is a warning', `${WRONG}, severity: warning`, '', false, 0],
  ['passes often enough', 'expect: { content: { contains: Oslo } }, passes: 2 of 3', '', false, 0],
  ['is waived', WRONG, waiver('spec-fails', 'a'), false, 0],
  ['may yet get a waived cause', WRONG, waiver('spec-fails-on-component', 'east'), false, 1],
  ['stands beside a waived spec', WRONG, waiver('spec-fails', 'b'), true, 1],
  ['has nothing to do with a waived store', WRONG, waiver('cache-unreachable', 'redis'), true, 1],
] as const)('--bail with a first spec that %s', async ([, keys, clusterKeys, hasStopped, exitCode]) => {
  expect(await runWithBail(keys, { clusterKeys })).toMatchObject({ hasStopped, exitCode });
});

test('--bail reports only the failed spec, and goes on if the baseline has it', async () => {
  expect((await runWithBail(WRONG)).document.findings).toMatchObject([{ id: 'spec-fails', specs: ['a'] }]);
  const { document, view } = await runWithBail(WRONG, { first: false });
  const baseline = { name: 'earlier', findings: document.findings, view };
  expect(await runWithBail(WRONG, { baseline })).toMatchObject({ hasStopped: false, exitCode: 0 });
});

test('--bail lets a spec that is under way clean up', async () => {
  const file = `- { name: a, as: probe, request: POST /things, expect: { status: 418 }, cleanup: [{ request: DELETE /things }] }
- { name: b, as: probe, steps: [{ request: POST /things }, { request: GET /things }], cleanup: [{ request: DELETE /things }] }`;
  const { received, exitCode } = await runSpecs(file, () => ({}), { allow: ['mutates'], first: true });
  const count = (method: string): number => received.filter((request) => request.method === method && request.url === '/things').length;
  expect([exitCode, count('DELETE')]).toEqual([1, count('POST')]);
});
