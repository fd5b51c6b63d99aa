import { range, uniq } from 'es-toolkit';
import { afterAll, describe, expect, test } from 'vitest';
import { ONLY_USER } from '../../../tools/sim/harm/files.js';
import type { Outcome } from '../../../tools/sim/harm/outcome.js';
import { type Behaviour, QUESTION, type Scenario, specsOn } from '../../../tools/sim/harm/scenario.js';
import { startSimulator } from '../../../tools/sim/harm/simulator.js';

const simulator = await startSimulator();
afterAll(simulator.stop);

const spec = (nth: number, route: string, chat: object = {}) => ({
  name: `q${nth}`,
  as: 'admin',
  chat: { model: `rotation/${route}`, prompt: `${QUESTION} Case ${nth}.`, ...chat },
  expect: { content: { contains: 'at seven' } },
});
const SPECS = [...range(1, 5).map((nth) => spec(nth, 'support')), spec(5, 'smalltalk', { stream: true }), spec(6, 'smalltalk')];

/** Each provider has a big and a small model, in different routes. */
const gate = (behaviours: readonly Behaviour[], more: Partial<Scenario> = {}) =>
  simulator.run({
    rotations: { support: { 'oak/big': 10, 'elm/big': 5 }, smalltalk: { 'oak/small': 10, 'elm/small': 10 } },
    balancer: 'plain',
    specs: SPECS,
    behaviours,
    ...more,
  });

const withoutPass = ({ results }: Outcome) =>
  uniq(results.flatMap(({ test, result }) => (test.check === 'specs' && result.status !== 'pass' ? `${test.part} ${result.status}` : [])));

describe('the direct chat of one spec takes no result from the others', () => {
  const ofFourth = { member: 'oak/big', ifPromptHas: 'Case 4.' };
  const slow = { ...ofFourth, gives: 'right', takesMs: 90_000 } as const;

  test.each<[string, Behaviour, string, string]>([
    ['times out', slow, 'fail', 'spec-fails'],
    ['gets 500', { ...ofFourth, gives: 500 }, 'fail', 'spec-fails-on-component'],
    ['gets 429', { ...ofFourth, gives: 429 }, 'not-evaluated', 'provider-probe-fails'],
  ])('if it %s', async (_, behaviour, status, id) => {
    const outcome = await gate([behaviour]);
    expect(withoutPass(outcome)).toEqual([`q4 ${status}`]);
    expect(outcome).toMatchObject({ exitCode: 1, findings: [{ id }], cooldowns: [] });
  });

  test('if it times out on the only node', async () => {
    const outcome = await gate([slow], { nodes: 1, balancer: 'none', specs: SPECS.slice(0, 4) });
    expect(withoutPass(outcome)).toEqual(['q4 fail']);
  });

  test('if it gets 429 through one node, while the others show a wrong reply', async () => {
    const behaviours = [
      { member: 'oak/big', ifPromptHas: 'Case 1.', gives: 429, nodes: ['n1'] },
      { member: 'oak/big', ifPromptHas: 'Case 1.', gives: 'wrong' },
    ] as const;
    expect(withoutPass(await gate(behaviours)).toSorted()).toEqual(['q1 fail', 'q1 not-evaluated']);
  });

  test('if it is only a warning', async () => {
    const specs = SPECS.map((one) => (one.name === 'q4' ? { ...one, severity: 'warning' } : one));
    expect((await gate([slow], { specs })).exitCode).toBe(0);
  });

  test('and one time-out alone fails no spec, because a model may have been asleep', async () => {
    expect(withoutPass(await gate([{ ...slow, times: 1 }]))).toEqual([]);
  });

  const rotations = { support: { 'oak/big': 10, 'elm/big': 10 } };
  test.each([
    ['another node has completed that chat', 'Case 1.', 'n2', {}],
    ['the spec runs on one node of several', 'Case 2.', 'n1', { on: 'n1' }],
  ])('nor does one time-out if %s', async (_, ifPromptHas, node, keys) => {
    const more = { nodes: 2, balancer: 'none', rotations, specs: specsOn('rotation/support', 3, keys) } as const;
    const outcome = await gate([{ ...slow, ifPromptHas, nodes: [node], times: 1 }], more);
    expect(outcome).toMatchObject({ exitCode: 0, findings: [], cooldowns: [] });
    expect(outcome.seconds).toBeGreaterThan(60);
  });

  test('and a slow link costs a few time-outs, not two for each spec', async () => {
    const slowLink = { ...slow, ifPromptHas: QUESTION, nodes: ['n1'] };
    const outcome = await gate([slowLink], { rotations, balancer: 'none', specs: specsOn('rotation/support', 12) });
    expect(outcome.exitCode).toBe(1);
    expect(outcome.chats.filter(({ sentMs, endMs }) => endMs - sentMs >= slow.takesMs).length).toBeLessThanOrEqual(4);
  });

  test.each([
    ['go to one node only', { on: 'n2' }, ['n2']],
    ['are slow on every node', {}, ['n1', 'n2', 'n3']],
  ])('also if the specs %s', async (_, keys, nodes) => {
    const specs = specsOn('rotation/support', 12, keys);
    const outcome = await gate([{ ...slow, ifPromptHas: QUESTION, nodes }], { rotations, balancer: 'none', specs });
    const slowChats = outcome.chats.filter(({ node, sentMs, endMs }) => node === 'n2' && endMs - sentMs >= slow.takesMs);
    expect([outcome.exitCode, outcome.cooldowns]).toEqual([1, []]);
    expect(slowChats.length).toBeLessThanOrEqual(5);
  });

  test('but two slow specs leave the others their results', async () => {
    const behaviours = ['Case 2.', 'Case 3.'].map((ifPromptHas) => ({ ...slow, ifPromptHas }));
    expect(withoutPass(await gate(behaviours))).toEqual(['q2 fail', 'q3 fail']);
  });
});

describe("the failed control chat of one model takes no result from the provider's other model", () => {
  test.each([404, 500])('if a spare lastingly returns %i', async (gives) => {
    const outcome = await gate([{ member: 'elm/big', gives }]);
    expect([outcome.exitCode, withoutPass(outcome), outcome.cooldowns]).toEqual([0, [], []]);
  });

  test('and that model is still held to the specs', async () => {
    const behaviours = [
      { member: 'elm/big', gives: 404 },
      { member: 'elm/small', gives: 'wrong', ifPromptHas: 'Case 6.' },
    ] as const;
    expect(withoutPass(await gate(behaviours))).toEqual(['q6 fail']);
  });

  test.each([429, 500].flatMap((gives) => range(4).map((afterCalls) => [gives, afterCalls])))(
    'if a stray %i follows %i calls through one node',
    async (gives, afterCalls) => {
      const outcome = await gate([{ member: 'oak', gives, nodes: ['n1'], afterCalls, times: 3 }]);
      expect([outcome.exitCode, withoutPass(outcome), outcome.cooldowns]).toEqual([0, [], []]);
    },
  );
});

test('a provider that begins to hang on all nodes gets no reset, which would start its cooldown', async () => {
  const hangs = { member: 'oak', gives: 504, takesMs: 20_000, ifPromptHas: QUESTION } as const;
  const outcome = await gate([hangs], { specs: specsOn('rotation/support', 3, { timeoutMs: 5000 }) });
  expect(outcome).toMatchObject({ exitCode: 1, cooldowns: [] });
});

test.each([
  ['a spare', { 'oak/big': 10, 'elm/big': 5 }],
  ['members in turn', { 'oak/big': 10, 'elm/big': 10 }],
])('a link that begins to hang is named, and not the reads that wait behind its second try, with %s', async (_, support) => {
  const hangs = { member: 'oak', gives: 504, takesMs: 30_000, afterCalls: 1, nodes: ['n1'] } as const;
  const { findings } = await gate([hangs], { rotations: { support }, balancer: 'none', specs: specsOn('rotation/support', 3) });
  expect(findings.map(({ title }) => title)).toEqual(['Chats with provider oak fail on n1']);
});

describe('a time-out through a route', () => {
  const slow = { member: 'oak/big', ifPromptHas: 'Case 2.', gives: 'right', takesMs: 90_000, nodes: ['n1'], times: 1 } as const;
  const more = { rotations: { support: { 'oak/big': 10, 'elm/big': 5 } }, balancer: 'none' } as const;

  test('does not prove that its node is at fault', async () => {
    const { exitCode, findings } = await gate([slow], { ...more, specs: specsOn('rotation/support', 3) });
    expect(exitCode).toBe(1);
    expect(findings).toMatchObject([{ title: 'One chat through n1 timed out', attribution: 'ambiguous', fix: null }]);
    expect(findings[0]?.rivals).toContainEqual([{ factor: 'provider', level: 'oak' }]);
  });

  test('does if chats with another provider time out there too', async () => {
    const rotations = { support: { 'oak/big': 10 }, smalltalk: { 'elm/big': 10 } };
    const specs = [spec(1, 'support'), spec(3, 'smalltalk'), spec(4, 'smalltalk'), spec(2, 'support'), spec(5, 'smalltalk')];
    const onElm = { ...slow, member: 'elm/big', ifPromptHas: 'Case 5.' };
    const { findings } = await gate([{ ...slow, afterCalls: 0 }, onElm], { ...more, rotations, specs });
    expect(findings).toMatchObject([{ title: 'Some requests to n1 hang', attribution: 'attributed', fix: 'infrastructure' }]);
  });
});

test("a cooldown that an application starts during the run is named as the reason for the specs' missing results", async () => {
  const outcome = await gate([{ member: 'oak', gives: 500, ifPromptHas: 'Customer', afterCalls: 5 }], {
    rotations: { support: { 'oak/big': 10, 'elm/big': 5 } },
    balancer: 'none',
    specs: specsOn('rotation/support', 8),
    applications: [{ model: 'oak/big', everyMs: 3000, nodes: ['n2'] }],
  });
  expect(outcome.gateChats.flatMap(({ cooldowns }) => cooldowns)).toEqual([]);
  expect(outcome.findings).toMatchObject([{ title: 'Every node refuses to call provider oak' }]);
  expect(outcome.findings[0]?.evidence.facts).toContainEqual(expect.stringContaining('3 nodes refused oak'));
});

test('without a global token, the default time-out lets six nodes take turns at a slow model', async () => {
  const specs = specsOn('rotation/support', 3, { as: 'admin' });
  expect((await gate([], { file: ONLY_USER, nodes: 6, chatMs: 30_000, specs })).exitCode).toBe(0);
});

test.each([
  ['with a latency limit', 1000, { expect: { maxLatencyMs: 1800 } }],
  ['that is slow', 25_000, {}],
])('without a global token, the nodes take turns at a model %s', async (_, chatMs, keys) => {
  const specs = specsOn('rotation/support', 3, { as: 'admin', ...keys });
  expect(await gate([], { file: ONLY_USER, slots: { oak: 1 }, chatMs, specs })).toMatchObject({ exitCode: 0, findings: [] });
});

test('a stream that outlasts limits.headersTimeoutMs passes, although its direct chat is not streamed', async () => {
  const long = { member: 'oak/big', gives: 'right', takesMs: 15_000, ifPromptHas: QUESTION } as const;
  const more = { specs: [spec(1, 'support', { stream: true })], firstTokenShare: 0.05, file: { limits: { headersTimeoutMs: 10_000 } } };
  expect(await gate([long], more)).toMatchObject({ exitCode: 0, findings: [] });
});
