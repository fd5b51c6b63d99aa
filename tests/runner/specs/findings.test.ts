import { expect, test } from 'vitest';
import { consistency } from '../../../packages/aisbf-check/src/checks/verify/consistency/check.js';
import { completion, type Received, runSpecs } from './scripted-cluster.js';

const read = (name: string, more = '') => `- { name: ${name}, request: GET /${name}, expect: { json: { ok: true } }${more} }\n`;

test('specs that fail on one node give one finding that names it', async () => {
  const { findings } = await runSpecs(read('a') + read('b'), ({ node }) => ({ json: { ok: node !== 'n2' } }));
  expect(findings).toEqual([{ id: 'spec-fails-on-component', severity: 'error', title: '2 specs fail on n2', suspects: ['n2'] }]);
});

test.each([
  ['a wrong value', { json: { ok: false } }],
  ['an error of the node', { status: 500, text: 'Internal Server Error' }],
  ['a refusal', { status: 401, json: { error: 'Invalid authentication token' } }],
])('%s on every node blames no component and gives no advice', async (_, reply) => {
  const { document } = await runSpecs(read('a'), () => reply);
  expect(document.findings).toMatchObject([{ id: 'spec-fails', layer: null, fix: null, culprits: [{ factor: 'spec', level: 'a' }] }]);
});

test('a node that rejects a request which is wrong everywhere gets a finding of its own', async () => {
  const { findings } = await runSpecs(read('a'), ({ node }) => (node === 'n3' ? { status: 404 } : { json: { ok: false } }));
  expect(findings.map(({ title }) => title).toSorted()).toEqual(['Spec "a" fails', 'Spec "a" fails differently on n3']);
});

test('a spec that fails for one of its identities names that identity', async () => {
  const { findings } = await runSpecs(read('a', ', as: [ops, alice]'), ({ headers }) => ({
    json: { ok: headers.authorization?.includes('ops') },
  }));
  expect(findings).toMatchObject([{ title: 'Spec "a" fails as "alice"', suspects: ['alice'] }]);
});

test('a failure that correlates with the provider names it, with the node as an alternative', async () => {
  const respond = ({ node, method }: Received) =>
    method === 'GET' ? { status: 403 } : completion({ content: node }, { id: 'ollama-1', model: node === 'n3' ? 'beta/m' : 'alpha/m' });
  const spec = '- { name: a, as: ops, chat: { model: "rotation:r", prompt: hi }, expect: { content: { oneOf: [n1, n2] } } }';
  const { document } = await runSpecs(spec, respond, { allow: ['spends'] });
  expect(document.findings).toMatchObject([{ culprits: [{ level: 'beta' }], rivals: [[{ level: 'n3' }]], fix: null }]);
});

const createdOn = (node: string) => ({ created: node === 'n2' ? 1_790_000_001 : 1_790_000_000 });

test('a consistency item blames no node for a timestamp', async () => {
  const options = { clusterKeys: 'consistency: [{ id: x, as: ops, request: GET /x }]', checks: [consistency] };
  const { findings } = await runSpecs(read('a'), ({ node }) => ({ json: createdOn(node) }), options);
  expect(findings).toMatchObject([{ title: 'Spec "consistency x" fails on a timestamp' }]);
});

test('a waiver for the node with another timestamp still applies', async () => {
  const clusterKeys = 'waivers: [{ finding: spec-fails-on-component, culprits: [n2], reason: known, expires: 2999-01-01 }]';
  const spec = '- { name: a, request: GET /a, expect: { sameOnAllNodes: true } }';
  const { exitCode } = await runSpecs(spec, ({ node }) => ({ json: createdOn(node) }), { clusterKeys });
  expect(exitCode).toBe(0);
});

test.each([
  ['one node differs', (node: string) => node === 'n2', ['n2']],
  ['one node has another timestamp', createdOn, ['a']],
  ['one node differs beside a timestamp', (node: string) => ({ ...createdOn(node), isOld: node === 'n2' }), ['n2']],
  ['all nodes differ', (node: string) => node, ['a']],
])('sameOnAllNodes where %s', async (_, valueOn, suspects) => {
  const { findings, received } = await runSpecs('- { name: a, request: GET /a, expect: { sameOnAllNodes: v } }', ({ node }) => ({
    json: { v: valueOn(node) },
  }));
  expect(findings).toMatchObject([{ suspects }]);
  expect(received).toHaveLength(3);
});

test.each([
  ['shares nothing with the others', (from: string, on: string) => from !== 'n3' && on !== 'n3', ['n3']],
  ['shows no change of the others', (_: string, on: string) => on !== 'n3', ['n3']],
  ['hides its changes from the others', (from: string) => from !== 'n3', ['n3']],
  ['is like all others, which show no change', () => false, ['a']],
])('steps across nodes where n3 %s', async (_, isShown, suspects) => {
  const spec = `- name: a
  steps:
    - { request: GET /name, capture: { from: name } }
    - { on: others, request: "GET /{{from}}", expect: { json: { ok: true } } }`;
  const { findings } = await runSpecs(spec, ({ node, url }) => ({ json: { name: node, ok: isShown(url.slice(1), node) } }));
  expect(findings).toMatchObject([{ suspects }]);
});

test.each([
  ['severity: warning', ', severity: warning', '', 0],
  ['skip', ', skip: not yet', '', 0],
  ['a waiver', '', 'waivers: [{ finding: spec-fails, culprits: [the spec], reason: known, expires: 2999-01-01 }]', 0],
  ['a require that names no spec', '', 'require: []', 1],
])('a failing spec with %s', async (_, keys, clusterKeys, exitCode) => {
  const specFile = `- { name: the spec, request: GET /a, expect: { status: 418 }${keys} }\n- { name: b, request: GET /b }`;
  expect((await runSpecs(specFile, () => ({}), { clusterKeys })).exitCode).toBe(exitCode);
});

test.each([[{ specs: ['b'] }], [{ tags: ['quick'] }]])('%o sends only what the selected specs need', async (selection) => {
  const { received, exitCode } = await runSpecs(read('a') + read('b', ', tags: [quick]'), () => ({ json: { ok: true } }), selection);
  expect(received.map(({ url }) => url)).toEqual(['/b', '/b', '/b']);
  expect(exitCode).toBe(0);
});

test('a spec does not pass if one of its steps has no node to run on', async () => {
  const spec = '- { name: a, steps: [{ request: GET /a }, { on: others, request: GET /b }] }';
  const { results } = await runSpecs(spec, () => ({}), { nodeIds: ['n1'] });
  expect(results).toMatchObject([{ status: 'not-applicable', reason: 'the step at line 1 has no node to run on' }]);
});

test("a provider's error on one node names no node, if the spec passes on none", async () => {
  const respond = ({ node }: Received) =>
    node === 'n3' ? { status: 503, json: { detail: 'Provider temporarily unavailable' } } : completion({ content: 'no' });
  const spec = '- { name: a, as: ops, severity: warning, chat: { model: alpha/m, prompt: hi }, expect: { content: { contains: yes } } }';
  const { findings } = await runSpecs(spec, respond, { allow: ['spends'] });
  expect(findings.map(({ suspects }) => suspects)).toEqual([['a']]);
});
