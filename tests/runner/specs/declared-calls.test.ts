import { range } from 'es-toolkit';
import { describe, expect, test } from 'vitest';
import { routeMatrix } from '../../../packages/aisbf-check/src/checks/verify/route-matrix/check.js';
import { timeoutsOf } from '../../../packages/aisbf-check/src/engine/probes/request-timeouts.js';
import { completion, type Received, type Reply, runSpecs } from './scripted-cluster.js';

const SPEC = '- { name: support, as: ops, chat: { model: "rotation/support", prompt: hi } }';
const ROTATIONS = { support: { model_name: 'support', models: ['alpha', 'beta'].map((id) => ({ name: 'm', provider_id: id })) } };
const DOWN = { status: 500, json: { detail: "Error code: 500 - {'error': 'down'}" } };
const CUT_OFF = { status: 500, json: { detail: 'Connection error.' } };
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
  expect(models[0]).not.toBe('rotation/support');
  return { ...run, routeCalls: models.filter((model) => model === 'rotation/support').length };
}

test.each(FORMS)('a healthy %s is called after its members, and on every node', async (_, options) => {
  expect(await runWith({}, options)).toMatchObject({ exitCode: 0, findings: [], routeCalls: 3 });
});

test.each(FORMS)('a %s with a dead member passes on every node, and a warning names the member', async (form, options) => {
  const findings = [{ severity: 'warning', suspects: ['beta'] }];
  // A spec is repeated for both turns, because the error may have passed.
  expect(await runWith({ 'beta/m': DOWN }, options)).toMatchObject({ exitCode: 0, findings, routeCalls: form === 'spec' ? 9 : 3 });
});

test.each(FORMS)('a %s whose first member is in cooldown passes on every node, with a warning', async (_, options) => {
  const findings = [{ severity: 'warning', suspects: ['alpha'] }];
  expect(await runWith({ 'alpha/m': IN_COOLDOWN }, options)).toMatchObject({ exitCode: 0, findings, routeCalls: 3 });
});

test.each(FORMS)('a %s that its dead spare breaks fails', async (_, options) => {
  expect(await runWith({ 'beta/m': DOWN, 'rotation/support': DOWN }, options)).toMatchObject({ exitCode: 1, routeCalls: 3 });
});

describe('a first member that rejects the specs, but no built-in chat', () => {
  const specs = range(4).map((index) => SPEC.replace('name: support', `name: support ${index}`));

  async function runWithAnswer(answer: object, quick = false, spare = { name: 'small', weight: 5 }, ofSpare = answer) {
    const models = [
      { name: 'large', provider_id: 'alpha', weight: 10 },
      { ...spare, provider_id: 'beta' },
    ];
    const failures = new Map<string, number>();
    let mostFailures = 0;
    const respond = (request: Received): Reply => {
      if (request.method === 'GET')
        return { json: request.url === '/api/rotations' ? { support: { model_name: 'support', models } } : { status: 'ok' } };
      const isSpec = modelOf(request) === 'rotation/support';
      const isRejected = modelOf(request) === 'alpha/large' && !String(request.body).includes('aisbf-check');
      const before = modelOf(request) === 'alpha/large' && !isRejected ? 0 : (failures.get(request.node) ?? 0);
      failures.set(request.node, before + (isRejected ? 2 : Number(isSpec)));
      mostFailures = Math.max(mostFailures, ...failures.values());
      if (isRejected) return { status: 500, json: { detail: 'Error code: 400 - no such tool' } };
      const ofControl = modelOf(request) === 'alpha/large' ? {} : ofSpare;
      return completion({ content: 'ok' }, { object: 'chat.completion', created: 1, model: 'm', ...(isSpec ? answer : ofControl) });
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

  test.each([
    ['a name that contains its name', { name: 'large-mini', weight: 5 }, 'large-mini'],
    ['the same model', { name: 'large', weight: 5 }, 'large'],
    ['the same weight', { name: 'small', weight: 10 }, 'small'],
  ])('never reaches them, if the other member has %s', async (_, spare, model) => {
    const { mostFailures, exitCode } = await runWithAnswer({ model }, true, spare, {});
    expect({ mostFailures, exitCode }).toEqual({ mostFailures: expect.toBeOneOf([1, 2]), exitCode: 0 });
  });

  test('gets one direct chat of each spec and its reset, if it answers itself through the route', async () => {
    const { received } = await runWithAnswer({ model: 'm' }, false, undefined, { model: 'small' });
    const toAlpha = received.filter((request) => request.method === 'POST' && modelOf(request) === 'alpha/large');
    expect(toAlpha).toHaveLength(3 + 2 * specs.length);
  });
});

test.each([
  ['n1', 'alpha/m'],
  ['n2', 'beta/m'],
])('%s gets no call of a route if it alone fails %s, and the run is red', async (sick, model) => {
  const respond = (request: Received): Reply => {
    if (request.method === 'GET') return { json: request.url === '/api/rotations' ? ROTATIONS : { status: 'ok' } };
    return request.node === sick && modelOf(request) === model ? CUT_OFF : completion({ content: 'ok' });
  };
  for (const spec of [SPEC, SPEC.replace('as: ops', `as: ops, on: [${sick}]`)]) {
    const { received, document, ...run } = await runSpecs(spec, respond, { allow: ['spends'], quick: true });
    const called = received.filter((request) => request.method === 'POST' && modelOf(request) === 'rotation/support');
    expect(called.map(({ node }) => node)).not.toContain(sick);
    expect(called).toHaveLength(spec === SPEC ? 2 : 0);
    expect(run).toMatchObject({ exitCode: 1, findings: [{ suspects: expect.arrayContaining([model.split('/')[0]]) }] });
    const warning = run.findings[0]?.suspects.includes(sick) ? `so repair ${sick} first` : `has completed a chat on ${sick}. To end`;
    expect(document.findings).toMatchObject([{ firstCheck: expect.stringContaining(warning), next: '' }]);
  }
});

test.each([
  ['one 500', 1, { exitCode: 0, findings: [], routeCalls: 1 }],
  ['a second 500', 2, { exitCode: 1, findings: [{ severity: 'error', suspects: ['n2', 'beta'] }], routeCalls: 0 }],
])('%s of a member on n2 decides whether the spec is sent there', async (_, errors, expected) => {
  let errorsLeft = errors;
  const respond = (request: Received): Reply => {
    if (request.method === 'GET') return { json: request.url === '/api/rotations' ? ROTATIONS : { status: 'ok' } };
    return request.node === 'n2' && modelOf(request) === 'beta/m' && errorsLeft-- > 0 ? DOWN : completion({ content: 'ok' });
  };
  const { received, exitCode, findings } = await runSpecs(SPEC, respond, { allow: ['spends'], quick: true });
  const routeCalls = received.filter(({ node, body }) => node === 'n2' && body.includes('rotation/support')).length;
  expect({ exitCode, findings, routeCalls }).toMatchObject(expected);
});

test.each([
  [0, 3],
  [1, 0],
])('after a refused spec that left a count of %i on a member, the next spec is sent %i times', async (count, expectedCalls) => {
  const content = [
    "All providers in rotation 'support' failed after 5 attempts. Details:",
    `• alpha: Available (failures: ${count})`,
    '• beta: Available (failures: 0)',
  ].join('\n');
  const refusal = { id: 'error-support-1', object: 'chat.completion', error_details: [], aisbf_error: true, rotation_id: 'support' };
  const respond = (request: Received): Reply => {
    if (request.method === 'GET') return { json: request.url === '/api/rotations' ? ROTATIONS : { status: 'ok' } };
    if (!String(request.body).includes('refused') || modelOf(request) !== 'rotation/support') return completion({ content: 'ok' });
    return { status: 429, json: { ...refusal, attempted_count: 2, choices: [{ message: { role: 'assistant', content } }] } };
  };
  const specs = ['refused', 'accepted'].map((word) =>
    SPEC.replace('name: support', `name: ${word}`).replace('prompt: hi', `prompt: ${word}`),
  );
  const { received, exitCode } = await runSpecs(specs.join('\n'), respond, { allow: ['spends'] });
  const accepted = received.filter(({ body }) => String(body).includes('accepted'));
  expect(accepted.filter((request) => modelOf(request) === 'rotation/support')).toHaveLength(expectedCalls);
  expect(accepted.map(modelOf)).toContain('beta/m');
  expect(exitCode).toBe(1);
});

test('a cooldown that the run starts is reported once, with its end, and accuses no other node', async () => {
  const content =
    "All providers in rotation 'support' failed. Details:\n• alpha: Rate limited (cooldown: 120s remaining, failures: 0)\n• beta: Rate limited (cooldown: 120s remaining, failures: 0)";
  const allFailed = {
    status: 429,
    json: {
      id: 'error-support-1',
      object: 'chat.completion',
      error_details: [],
      aisbf_error: true,
      rotation_id: 'support',
      choices: [{ message: { role: 'assistant', content } }],
    },
  };
  // An earlier run has left failures on n2, so its next one starts the cooldown.
  const respond = (request: Received): Reply => {
    if (request.method === 'GET') return { json: request.url === '/api/rotations' ? ROTATIONS : { status: 'ok' } };
    const model = modelOf(request);
    if (model === 'rotation/support') return allFailed;
    return request.node === 'n2' ? DOWN : completion({ content: 'ok' });
  };
  const { document, findings, view } = await runSpecs(SPEC, respond, { allow: ['spends'] });
  expect(['n2', 'alpha', 'beta']).toEqual(expect.arrayContaining(findings.flatMap(({ suspects }) => suspects)));
  expect(document.exitCode).toBe(1);
  const refusal = view.record.observations.find(({ question }) => question.step !== undefined && question.factors.node !== 'n2');
  const [remark, ...others] = (document.remarks ?? []).filter((text) => text.includes('cooldown'));
  const [, time] =
    /^this run's chats through n2 put alpha and beta into cooldown on all nodes until (\S+) UTC; you can end it earlier \(aisbf-check explain end-a-cooldown\)$/.exec(
      remark ?? '',
    ) ?? [];
  const endMs = Date.parse(view.record.started.at) + (refusal?.atMs ?? 0) + 120_000;
  expect([-1000, 0, 1000].map((ms) => new Date(endMs + ms).toISOString().slice(11, 19))).toContain(time);
  expect(others).toEqual([]);
});

test('a cooldown that a spec starts behind a spare with the same model is reported too', async () => {
  let isInCooldown = false;
  const respond = (request: Received): Reply => {
    if (request.method === 'GET') return { json: request.url === '/api/rotations' ? ROTATIONS : { status: 'ok' } };
    isInCooldown ||= modelOf(request) === 'rotation/support';
    return isInCooldown && modelOf(request) === 'alpha/m' ? IN_COOLDOWN : completion({ content: 'ok' }, { model: 'm' });
  };
  // A spec with a chat to another model goes to no member directly, so only a reset shows the cooldown.
  const spec = SPEC.replace(/chat: .*? }/, 'steps: [{ chat: { model: beta/m, prompt: hi } }, { $& }]');
  const { document, ...run } = await runSpecs(spec, respond, { allow: ['spends'], nodeIds: ['n1'] });
  expect(run).toMatchObject({ exitCode: 0, findings: [{ id: 'provider-unavailable', severity: 'warning', suspects: ['alpha'] }] });
  expect(document.remarks).toEqual([
    expect.stringMatching(/through n1 put alpha into cooldown on all nodes until \d\d:\d\d:\d\d UTC, if/),
    expect.stringMatching(/take turns/),
  ]);
});

test('once every node has left a chat hanging, no more are sent, and the specs go under one finding', async () => {
  const respond = ({ method, url }: Received): Reply | Promise<Reply> =>
    method === 'GET' ? { json: url === '/api/rotations' ? ROTATIONS : { status: 'ok' } } : new Promise(() => undefined);
  const specs = range(20).map((index) => SPEC.replace('name: support', `name: support ${index}`));
  const clusterKeys = 'limits: { headersTimeoutMs: 3000 }';
  const { received, document, ...run } = await runSpecs(specs.join('\n'), respond, { allow: ['spends'], quick: true, clusterKeys });
  // A node gets its second chat if the others have not timed out yet.
  expect(received.filter(({ method }) => method === 'POST').length).toBeLessThanOrEqual(5);
  expect(run).toMatchObject({ exitCode: 1, findings: [{ id: 'every-chat-fails' }] });
  expect(document.findings[0]?.evidence.facts).toContain('chats hang, so 60 tests could not be sent');
});

test('the control chats of a slow route wait as long as its spec does', async () => {
  const respond = ({ method, url }: Received): Reply =>
    method === 'GET' ? { json: url === '/api/rotations' ? ROTATIONS : { status: 'ok' } } : completion({ content: 'ok' });
  const { view } = await runSpecs(SPEC.replace('as: ops', 'as: ops, timeoutMs: 300000'), respond, { allow: ['spends'] });
  const timeouts = view.record.observations.flatMap(({ question }) =>
    question.kind === 'http' && question.chat?.kind === 'direct' ? timeoutsOf(view.ctx, question).requestTimeoutMs : [],
  );
  // Each node sends each member a control chat and the spec's chat.
  expect(timeouts).toEqual(Array(12).fill({ ms: 300_000, key: 'timeoutMs of the spec' }));
});
