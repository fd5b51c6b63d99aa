import { describe, expect, test } from 'vitest';
import { routeMatrix } from '../../../packages/aisbf-check/src/checks/verify/route-matrix/check.js';
import { specs } from '../../../packages/aisbf-check/src/checks/verify/specs/check.js';
import { statusCounts } from '../../../packages/aisbf-check/src/report/specs/spec-rows.js';
import { runSpecs } from './scripted-cluster.js';
import { type Answer, type Chat, errorOf, failingOnce, respondWith, specOn } from './scripted-providers.js';

const summaryOf = ({ exitCode, findings }: Awaited<ReturnType<typeof runSpecs>>) => [
  exitCode,
  ...findings.map(({ severity, title }) => `${severity}: ${title}`),
];

describe('a provider fails chats, and every test passes', () => {
  const OVERLOADED = errorOf(529, 'Overloaded');
  const run = (answer: Answer, spec = specOn('east/big', 'passes: 2 of 3')) =>
    runSpecs(spec, respondWith(answer), { allow: ['spends', 'harm'] });

  test.for([
    ['it is overloaded', OVERLOADED, 'Overloaded'],
    ['it limits the rate', errorOf(429, 'Slow down'), 'Slow down'],
    ['one of its servers has an old key', errorOf(401, 'Incorrect API key'), 'Incorrect API key'],
  ] as const)('two errors give a warning that quotes them, if %s', async ([, error, words]) => {
    const result = await run(failingOnce(error, 'n1', 'n3'));
    expect(summaryOf(result)).toEqual([0, 'warning: Calls to provider east fail intermittently']);
    expect(result.document.findings[0]?.evidence.facts.join()).toContain(words);
  });

  test.for([
    ['one error', failingOnce(OVERLOADED, 'n1'), undefined],
    ["a node's own exceptions", failingOnce({ status: 500, json: { detail: "'NoneType' object is not iterable" } }, 'n1', 'n3'), undefined],
    ['errors that the spec expects', () => OVERLOADED, specOn('east/big', 'expect: { status: 500 }')],
  ] as const)('%s: no finding', async ([, answer, spec]) => {
    expect(summaryOf(await run(answer, spec))).toEqual([0]);
  });
});

describe('a provider rejects the built-in chat', () => {
  const OFF_TOPIC = errorOf(400, 'Only questions about bicycles');
  const RETIRED = errorOf(404, 'The model big does not exist');
  const ONLY_BUILT_IN = 'warning: Provider east rejects only the built-in chat of aisbf-check';
  const REJECTS = 'error: Provider east rejects the request with HTTP 400';
  const builtIn =
    (error = OFF_TOPIC): Answer =>
    (chat) =>
      chat.isBuiltIn && chat.model.startsWith('east/') ? error : undefined;
  const [alone, first, spare] = [specOn('rotation/alone'), specOn('rotation/east-first'), specOn('rotation/west-first')];
  const ROUTE = 'routes: [{ id: main, model: "east/big", identities: [ops] }]';

  test.for([
    ['it completes the only spec', [alone], builtIn(), '', [0, ONLY_BUILT_IN]],
    ['it does so with status 403', [alone], builtIn(errorOf(403, 'Blocked by policy')), '', [0, ONLY_BUILT_IN]],
    ['it is only the spare of another spec', [alone, spare], builtIn(), '', [0, ONLY_BUILT_IN]],
    ['another member may have served a second spec', [alone, first], builtIn(), '', [0, REJECTS.replace('error', 'warning')]],
    ['a declared route sends that chat too', [alone], builtIn(), ROUTE, [1, REJECTS]],
    ['it rejects the spec too', [alone], () => OFF_TOPIC, '', [1, 'error: Spec "rotation/alone" fails with an error from "east"']],
  ] as const)('%s', async ([, specFile, answer, clusterKeys, expected]) => {
    const result = await runSpecs(specFile.join('\n'), respondWith(answer), {
      allow: ['spends'],
      checks: [specs, routeMatrix],
      clusterKeys,
    });
    expect(summaryOf(result).slice(0, 2)).toEqual(expected);
    if (expected[1] !== ONLY_BUILT_IN) return;
    expect(result.document.findings).toMatchObject([{ firstCheck: expect.stringContaining('can put east into cooldown') }]);
  });

  test('a spec whose only member rejects the built-in chat is sent to every node', async () => {
    const { document } = await runSpecs(`${alone}\n${specOn('west/small', 'skip: later')}`, respondWith(builtIn()), { allow: ['spends'] });
    expect(statusCounts(document.specs ?? [])).toBe('1 skipped, 1 passed');
  });

  test.for([
    ['its second model', specOn('rotation/two-models')],
    ['another provider', first],
  ] as const)('a retired model is named, although %s serves the spec', async ([, spec]) => {
    const respond = respondWith(({ model }) => (model === 'east/big' ? RETIRED : undefined));
    const result = await runSpecs(spec, respond, { allow: ['spends'] });
    expect(summaryOf(result)).toEqual([0, 'warning: Provider east returns an error about the requested model']);
    expect(result.document.findings[0]?.firstCheck).toContain('Only chats with the model big failed; those with small completed.');
  });
});

describe('a member that takes turns gets one finding', () => {
  const FAILS_REQUEST = 'warning: Provider east fails a request that its rotation completes';
  const failing =
    (model: string, status: number, when = (chat: Chat) => !chat.isBuiltIn): Answer =>
    (chat) =>
      chat.model === model && when(chat) ? errorOf(status, 'No') : undefined;
  const twoSpecs = (model: string) => `${specOn(model)}\n- { name: second, as: ops, chat: { model: ${model}, prompt: bye } }`;
  const ROUTE = 'routes: [{ id: main, model: "rotation/turns-of-models", identities: [ops], expect: { prompt: hi, content: ok } }]';

  test.for([
    ['it rejects two specs', twoSpecs('rotation/turns'), '', failing('east/big', 400), FAILS_REQUEST],
    ['it is a second model', twoSpecs('rotation/turns-of-models'), '', failing('east/small', 404), FAILS_REQUEST],
    ['it is the second model of a route', specOn('west/small'), ROUTE, failing('east/small', 404), FAILS_REQUEST],
    [
      'it fails every chat',
      specOn('rotation/turns'),
      '',
      failing('east/big', 500, () => true),
      'warning: Calls to model big of provider east fail',
    ],
  ] as const)('if %s', async ([, specFile, clusterKeys, answer, finding]) => {
    const result = await runSpecs(specFile, respondWith(answer), { allow: ['spends', 'harm'], checks: [specs, routeMatrix], clusterKeys });
    expect(summaryOf(result)).toEqual([0, finding]);
  });

  test.for([
    ['two specs', twoSpecs('rotation/turns'), '', 'east/big', 'error: 2 specs fail with an error from "east"'],
    ['a route', specOn('west/small'), ROUTE, 'east/small', 'error: Chats with provider east fail on every node'],
  ] as const)('which is an error if it returns 500 for %s', async ([, specFile, clusterKeys, model, finding]) => {
    const options = { allow: ['spends', 'harm'], checks: [specs, routeMatrix], clusterKeys } as const;
    expect(summaryOf(await runSpecs(specFile, respondWith(failing(model, 500)), options))).toEqual([1, finding]);
  });

  test.for([
    ['the same error', 401, 401, ['warning: Calls to provider east fail intermittently']],
    ['another error', 529, 400, ['warning: Calls to provider east fail intermittently', FAILS_REQUEST]],
  ] as const)('for each cause, if it also fails at random with %s', async ([, randomStatus, status, findings]) => {
    const specFile = `${specOn('east/big', 'passes: 2 of 3')}\n- { name: second, as: ops, chat: { model: rotation/turns, prompt: bye } }`;
    const [atRandom, asMember] = [failingOnce(errorOf(randomStatus, 'No'), 'n2', 'n3'), failing('east/big', status)];
    const answer: Answer = (chat) => (chat.prompt.startsWith('hi') ? atRandom(chat) : asMember(chat));
    const result = await runSpecs(specFile, respondWith(answer), { allow: ['spends', 'harm'] });
    expect(result.received.filter(({ body }) => body.includes('east/big') && body.includes('bye'))).not.toEqual([]);
    expect(summaryOf(result)).toEqual([0, ...findings]);
  });
});

describe('one model of a provider fails', () => {
  const NO_MEMORY = errorOf(500, 'Internal error');
  const big = (chat: Chat) => (chat.model === 'east/big' ? NO_MEMORY : undefined);
  const routesOn = (...models: string[]) =>
    `routes: ${JSON.stringify(models.map((model, index) => ({ id: `route-${index}`, model, identities: ['ops'] })))}`;
  const run = (answer: Answer, specFile: string, clusterKeys = '') =>
    runSpecs(specFile, respondWith(answer), { allow: ['spends', 'harm'], checks: [specs, routeMatrix], clusterKeys });
  const BIG_FAILS = 'error: Calls to model big of provider east fail';

  test('the title names it, if another model works on every node', async () => {
    const result = await run(big, specOn('west/small'), routesOn('east/big', 'east/small'));
    expect(summaryOf(result)).toEqual([1, BIG_FAILS]);
  });

  test('the first check names it, if the run knows no other model', async () => {
    const result = await run((chat) => (chat.model === 'west/small' ? NO_MEMORY : undefined), specOn('east/big'), routesOn('west/small'));
    expect(summaryOf(result)).toEqual([1, 'error: Calls to provider west fail with HTTP 500']);
    expect(result.document.findings[0]?.firstCheck).toContain('All failed chats had the model small.');
  });

  test.for([
    ['two models fail', NO_MEMORY, ['east/big', 'east/small']],
    ['the connection fails', { status: 500, json: { detail: 'Connection error.' } }, ['east/big']],
    ['the key is rejected', errorOf(401, 'Incorrect API key'), ['east/big']],
  ] as const)('no model is named if %s', async ([, error, models]) => {
    const { document } = await run(
      (chat) => (chat.model.startsWith('east/') ? error : undefined),
      specOn('west/small'),
      routesOn(...models),
    );
    expect(document.findings.map(({ title, firstCheck }) => /\b(big|small)\b/.test(title + firstCheck))).toEqual([false]);
  });

  test("chats with another model on the other nodes do not put the blame on a node's link", async () => {
    const specFile = [specOn('east/big', 'on: [n1]'), specOn('east/small', 'on: [n2, n3]')].join('\n');
    const { findings } = await run((chat) => (chat.model === 'east/big' ? errorOf(404, 'Not found') : undefined), specFile);
    expect(findings.map(({ suspects }) => suspects)).toEqual([['east']]);
  });

  test('chats with the same model on the other nodes do', async () => {
    const answer: Answer = (chat) => (chat.model === 'east/big' && chat.node === 'n1' ? errorOf(404, 'Not found') : undefined);
    const { findings } = await run(answer, specOn('west/small'), routesOn('east/big'));
    expect(findings.map(({ suspects }) => suspects)).toEqual([['n1', 'east']]);
  });
});

test.for([
  ["'async for' requires an object with __aiter__ method, got dict", 'with an exception in the nodes', 'node'],
  ["'NoneType' object is not subscriptable", 'with an exception in the nodes', 'node'],
  ['list index out of range', 'with an exception in the nodes', 'node'],
  ["'content'", 'with an exception in the nodes', 'node'],
  ['no chunk fits', 'before or during the call to "east"', null],
  ['Error code: 400 - list index out of range', 'with an error from "east"', 'provider'],
  ['Error code: 400 - The prompt was refused', 'with an error from "east"', 'provider'],
] as const)('a spec that alone gets "%s" fails %s', async ([detail, how, layer]) => {
  const answer: Answer = (chat) => (chat.isBuiltIn ? undefined : { status: 500, json: { detail } });
  const { document } = await runSpecs(specOn('rotation/alone'), respondWith(answer), { allow: ['spends'] });
  expect(document.findings).toMatchObject([{ title: `Spec "rotation/alone" fails ${how}`, layer }]);
});

test.for(['list index out of range', "'int' object is not callable"])(
  'an error object with status 200 is that of the provider, although it says "%s"',
  async (message) => {
    const answer: Answer = ({ isBuiltIn }) => (isBuiltIn ? undefined : { json: { error: { message, type: 'server_error' } } });
    const { findings } = await runSpecs(specOn('rotation/alone'), respondWith(answer), { allow: ['spends', 'harm'] });
    expect(findings.map(({ suspects }) => suspects)).toEqual([['east']]);
  },
);
