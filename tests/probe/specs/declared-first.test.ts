import { expect, test } from 'vitest';
import { routeMatrix } from '../../../packages/aisbf-check/src/checks/verify/route-matrix/check.js';
import { completion, type Received, type Reply, runSpecs } from './scripted-cluster.js';

const SPEC = '- { name: support, as: ops, chat: { model: "rotation:support", prompt: hi } }';
const ROTATIONS = { support: { model_name: 'support', models: ['alpha', 'beta'].map((id) => ({ name: 'm', provider_id: id })) } };
const DOWN = { status: 500, json: { detail: "Error code: 500 - {'error': 'down'}" } };
const IN_COOLDOWN = { status: 503, json: { detail: 'Provider temporarily unavailable' } };
const AS_ROUTE = { checks: [routeMatrix], clusterKeys: 'routes: [{ id: main, model: "rotation:support", identities: [ops] }]' };
const FORMS = [
  ['spec', {}],
  ['route', AS_ROUTE],
] as const;

const modelOf = ({ body }: Received): string => JSON.parse(String(body)).model;

async function runWith(repliesByModel: Readonly<Record<string, Reply>>, options: (typeof FORMS)[number][1]) {
  const respond = (request: Received): Reply => {
    if (request.method === 'GET') return { json: request.url === '/api/rotations' ? ROTATIONS : { status: 'ok' } };
    return repliesByModel[modelOf(request)] ?? completion({ content: 'ok' }, { object: 'chat.completion', created: 1, model: 'm' });
  };
  const run = await runSpecs(SPEC, respond, { allow: ['spends'], ...options });
  const models = run.received.filter(({ method }) => method === 'POST').map(modelOf);
  expect(models[0]).toBe('rotation/support');
  return { ...run, routeCalls: models.filter((model) => model === 'rotation/support').length };
}

test.each(FORMS)('a healthy %s is called before its members, and on every node', async (_, options) => {
  expect(await runWith({}, options)).toMatchObject({ exitCode: 0, findings: [], routeCalls: 3 });
});

test.each(FORMS)('a %s with a dead spare passes, and a warning names the spare and the spared nodes', async (_, options) => {
  const { document, ...run } = await runWith({ 'beta/m': DOWN }, options);
  expect(run).toMatchObject({ exitCode: 0, findings: [{ severity: 'warning', suspects: ['beta'] }], routeCalls: 1 });
  expect(JSON.stringify(document.findings)).toMatch(/it was not sent to n\d and n\d/);
});

test.each(FORMS)('a %s whose first member is in cooldown passes on every node, with a warning', async (_, options) => {
  const findings = [{ severity: 'warning', suspects: ['alpha'] }];
  expect(await runWith({ 'alpha/m': IN_COOLDOWN }, options)).toMatchObject({ exitCode: 0, findings, routeCalls: 3 });
});

test.each(FORMS)('a %s that its dead spare breaks fails', async (_, options) => {
  expect(await runWith({ 'beta/m': DOWN, 'rotation/support': DOWN }, options)).toMatchObject({ exitCode: 1, routeCalls: 1 });
});
