import { expect, test } from 'vitest';
import { specs } from '../../../packages/aisbf-check/src/checks/verify/specs/check.js';
import { balancerParity } from '../../../packages/aisbf-check/src/checks/watch/balancer-parity/check.js';
import { completion, type Received, type Reply, runSpecs } from './scripted-cluster.js';

const INDEX = { message: 'AI Proxy Server is running', providers: ['alpha'], rotations: [], autoselect: [] };
const respond = ({ method }: Received): Reply => (method === 'GET' ? { json: INDEX } : completion({ content: 'ok' }));

const READ = '- { name: index, as: ops, request: GET / }';
/** With 8 chats through the balancer, the run omits its spot check. */
const MANY_CHATS = [...'abcdefgh'].map((name) => `- { name: ${name}, as: ops, chat: { model: alpha/m, prompt: ${name} } }`).join('\n');

async function gate(specFile: string, upstreams: readonly string[], quick: boolean, clusterKeys = '') {
  let turn = 0;
  const balancer = (request: Received): Reply => ({
    ...respond(request),
    headers: { 'x-upstream': upstreams[turn++ % upstreams.length] ?? '' },
  });
  const options = { quick, balancer, clusterKeys, entryKeys: ', upstreamHeader: x-upstream', checks: [specs, balancerParity] };
  const { exitCode, findings, view } = await runSpecs(specFile, respond, { ...options, allow: ['spends'] });
  return {
    exitCode,
    findings: findings.map(({ severity, title }) => `${severity}: ${title}`),
    isSampled: view.cases.some(({ test }) => test.check === balancerParity.id),
  };
}

test.each([
  ['a read', READ],
  ['many chats', MANY_CHATS],
])('after %s, a quick run warns of an undeclared node as a full run does', async (_, specFile) => {
  const expected = { exitCode: 0, findings: ['warning: The cluster file does not declare the node n4'], isSampled: true };
  for (const quick of [true, false]) expect(await gate(specFile, ['n1', 'n2', 'n3', 'n4'], quick)).toEqual(expected);
});

test.each([
  ['names only declared nodes', ['n1', 'n2', 'n3'], false],
  ['has its own names for all nodes', ['pod-a', 'pod-b', 'pod-c'], false],
  ['has its own name for one node', ['n1', 'n2', 'pod-c'], true],
])('a quick run reports nothing if the balancer %s', async (_, upstreams, isSampled) => {
  expect(await gate(READ, upstreams, true)).toEqual({ exitCode: 0, findings: [], isSampled });
});

test.each([
  [40, false],
  [1000, true],
])('with a budget of %i requests, a quick run passes, and samples the balancer: %s', async (requests, isSampled) => {
  const result = await gate(READ, ['n1', 'n2', 'n3', 'n4'], true, `budget: { requests: ${requests} }`);
  expect(result).toMatchObject({ exitCode: 0, isSampled });
});
