import { range } from 'es-toolkit';
import { describe, expect, test } from 'vitest';
import { routeMatrix } from '../../../packages/aisbf-check/src/checks/verify/route-matrix/check.js';
import { timeoutsOf } from '../../../packages/aisbf-check/src/engine/probes/request-timeouts.js';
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

describe('a first member that rejects the specs, but no built-in chat', () => {
  const models = [
    { name: 'large', provider_id: 'alpha', weight: 10 },
    { name: 'small', provider_id: 'beta', weight: 5 },
  ];
  const specs = range(4).map((index) => SPEC.replace('name: support', `name: support ${index}`));

  async function runWithAnswer(answer: object, quick = false) {
    const failures = new Map<string, number>();
    let mostFailures = 0;
    const respond = (request: Received): Reply => {
      if (request.method === 'GET')
        return { json: request.url === '/api/rotations' ? { support: { model_name: 'support', models } } : { status: 'ok' } };
      const isSpec = modelOf(request) === 'rotation/support';
      const before = modelOf(request) === 'alpha/large' ? 0 : (failures.get(request.node) ?? 0);
      failures.set(request.node, before + Number(isSpec));
      mostFailures = Math.max(mostFailures, ...failures.values());
      return completion({ content: 'ok' }, { object: 'chat.completion', created: 1, model: 'm', ...(isSpec && answer) });
    };
    const balancer = (request: Received) => respond({ ...request, node: 'n1' });
    const run = await runSpecs(specs.join('\n'), respond, { allow: ['spends'], balancer, quick });
    return { ...run, mostFailures, failuresLeft: [...failures.values()] };
  }

  test.each([
    ['its provider', { id: 'ollama-1', model: 'beta/small' }, false],
    ['its model', { model: 'small-2026' }, true],
  ])('never reaches the 3 failures of a cooldown, if the spare names %s', async (_, answer, quick) => {
    const run = await runWithAnswer(answer, quick);
    expect(run.mostFailures).toBeLessThan(3);
    expect(run).toMatchObject({ exitCode: 0, failuresLeft: [0, 0, 0] });
  });

  test('gets only its control chats, if it answers itself', async () => {
    const { received } = await runWithAnswer({ model: 'large' });
    expect(received.filter((request) => request.method === 'POST' && modelOf(request) === 'alpha/large')).toHaveLength(3);
  });
});

test('the control chats of a slow route wait as long as its spec does', async () => {
  const respond = ({ method, url }: Received): Reply =>
    method === 'GET' ? { json: url === '/api/rotations' ? ROTATIONS : { status: 'ok' } } : completion({ content: 'ok' });
  const { view } = await runSpecs(SPEC.replace('as: ops', 'as: ops, timeoutMs: 300000'), respond, { allow: ['spends'] });
  const timeouts = view.record.observations.flatMap(({ question }) =>
    question.kind === 'http' && question.chat?.kind === 'direct' ? timeoutsOf(view.ctx, question).requestTimeoutMs : [],
  );
  expect(timeouts).toEqual(Array(6).fill({ ms: 300_000, key: 'timeoutMs of the spec' }));
});
