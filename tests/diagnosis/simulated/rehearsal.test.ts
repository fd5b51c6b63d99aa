import { uniq } from 'es-toolkit';
import { afterAll, describe, expect, test } from 'vitest';
import { ONLY_USER } from '../../../tools/sim/harm/files.js';
import type { Outcome } from '../../../tools/sim/harm/outcome.js';
import { type Behaviour, QUESTION, type Rotation, type Scenario, specsOn } from '../../../tools/sim/harm/scenario.js';
import { startSimulator } from '../../../tools/sim/harm/simulator.js';

const simulator = await startSimulator();
afterAll(simulator.stop);

const SHOP = 'rotation/shop';
const WITH_SPARE = { 'oak/a': 10, 'elm/b': 5 };
const IN_TURN = { 'oak/a': 10, 'elm/b': 10 };
const TWO_MODELS = { 'oak/a': 10, 'oak/b': 10 };
const EXPECT = { content: { contains: 'at seven' } };

const gate = (shop: Rotation, specCount: number, behaviours: readonly Behaviour[] = [], more: Partial<Scenario> = {}) =>
  simulator.run({ rotations: { shop }, specs: specsOn(SHOP, specCount), behaviours, ...more });

const forCase = (nth: number, member: string, gives: Behaviour['gives']): Behaviour => ({ member, gives, ifPromptHas: `Case ${nth}.` });

const chatsTo = ({ gateChats }: Outcome, model: string, text = QUESTION) =>
  gateChats.filter((chat) => chat.model === model && chat.prompt.includes(text));

const nodesOf = (...args: Parameters<typeof chatsTo>) => uniq(chatsTo(...args).map(({ node }) => node)).toSorted();

const suspectsOf = ({ findings }: Outcome) => uniq(findings.flatMap(({ culprits }) => culprits.map(({ level }) => level))).toSorted();

const statusesOf = ({ results }: Outcome, spec: string) =>
  uniq(results.filter(({ test }) => test.part === spec).map(({ result }) => result.status));

const waiver = (finding: string, provider: string) => ({
  file: { waivers: [{ finding, culprits: [provider], reason: 'known', expires: '2099-01-01' }] },
});

describe('which nodes give a member the chat of a spec', () => {
  test.each<[string, Rotation, Scenario['options'], readonly number[]]>([
    ['members that take turns, in a quick run', IN_TURN, { quick: true }, [3, 3, 3]],
    ['members that take turns, in Vitest', IN_TURN, { quick: false, sharesMembers: true }, [3, 3, 3]],
    ['members that take turns, in a full run', IN_TURN, { quick: false }, [3, 3, 3]],
    ['an only first choice, in a quick run', WITH_SPARE, { quick: true }, [3, 1, 1]],
    ['an only first choice, in a full run', WITH_SPARE, { quick: false }, [3, 3, 3]],
  ])('%s', async (_, shop, options, counts) => {
    const outcome = await gate(shop, 3, [], { ...(options && { options }) });
    for (const member of shop === IN_TURN ? Object.keys(shop) : ['oak/a'])
      expect([1, 2, 3].map((nth) => nodesOf(outcome, member, `Case ${nth}.`).length)).toEqual(counts);
  });

  test.each<[string, Rotation, readonly Behaviour[], Partial<Scenario>]>([
    ['takes turns', IN_TURN, [], {}],
    ['no token lists', IN_TURN, [], { file: ONLY_USER, specs: specsOn(SHOP, 3, { as: 'admin' }) }],
    ['takes turns in streams', IN_TURN, [], { specs: specsOn(SHOP, 3, {}, { stream: true }) }],
    ['is one of two spares that serve', { ...WITH_SPARE, 'fir/c': 5 }, [forCase(3, 'oak', 400)], {}],
  ])('a quick run fails if a member that %s is wrong for the last spec, through any one node', async (_, shop, others, more) => {
    const member = 'fir/c' in shop ? 'fir' : 'elm';
    for (const node of ['n1', 'n2', 'n3'])
      expect((await gate(shop, 3, [...others, { ...forCase(3, member, 'wrong'), nodes: [node] }], more)).exitCode, node).toBe(1);
  });

  test('the next spec leads if the first fails, so that a warning hides no wrong member on one node', async () => {
    const [first, ...others] = specsOn(SHOP, 2);
    const behaviours = [forCase(1, 'elm', 'wrong'), { ...forCase(2, 'elm', 'wrong'), nodes: ['n1'] }];
    expect((await gate(IN_TURN, 0, behaviours, { specs: [{ ...first, severity: 'warning' }, ...others] })).exitCode).toBe(1);
  });

  test('a spare gets no prompt while the preferred member replies', async () => {
    expect(chatsTo(await gate(WITH_SPARE, 3), 'elm/b')).toEqual([]);
  });

  test('each of two spares is tested once the preferred member rejects the spec', async () => {
    const outcome = await gate({ ...WITH_SPARE, 'fir/c': 5 }, 1, [forCase(1, 'oak', 400), forCase(1, 'fir', 'wrong')]);
    expect([outcome.exitCode, outcome.cooldowns]).toEqual([1, []]);
  });

  test('without a global token, repeats reach the third of three members with equal model names', async () => {
    const more = { nodes: 1, file: ONLY_USER, specs: specsOn(SHOP, 2, { as: 'admin' }) };
    expect((await gate({ 'oak/a': 1, 'elm/a': 1, 'fir/a': 1 }, 0, [forCase(2, 'fir', 'wrong')], more)).exitCode).toBe(1);
  });
});

describe('a member that fails its control chat on every node', () => {
  const isWrong: Behaviour = { member: 'elm', gives: 'wrong', ifPromptHas: QUESTION };

  test.each([429, 500, 503, 529])('is tested through the route after an outage with %i', async (gives) => {
    for (const nodes of [1, 3]) {
      const outage = { member: 'elm', gives, forMs: 4000 };
      const outcome = await gate(IN_TURN, 2, [outage, isWrong], { nodes, chatMs: 3000 });
      expect(outcome.exitCode, `${nodes} nodes`).not.toBe(0);
    }
  });

  test.each([429, 500, 401])('leaves the gate green with a warning if it returns %i for good', async (gives) => {
    const outcome = await gate(IN_TURN, 2, [{ member: 'elm', gives }]);
    expect([outcome.exitCode, suspectsOf(outcome)]).toEqual([0, ['elm']]);
  });

  test('gets no repeat through the route after 401', async () => {
    const { record } = await gate(IN_TURN, 2, [{ member: 'elm', gives: 401 }]);
    const ofMembers = record.observations.flatMap(({ question }) => (question.kind === 'http' && question.testsMember ? question : []));
    expect(ofMembers.filter(({ chat }) => chat?.kind === 'rotation')).toEqual([]);
  });
});

describe('a server error for the chat of one test', () => {
  const steps = [1, 2].map((nth) => ({ chat: { model: SHOP, prompt: `${QUESTION} Case ${nth}.` }, expect: EXPECT }));
  const routes = [{ id: 'shop', model: SHOP, identities: ['ops'], expect: { prompt: `${QUESTION} Case 2.` } }];
  const compared = specsOn(SHOP, 2, { expect: { sameOnAllNodes: 'object' } });

  test.each<[string, Rotation, string, Partial<Scenario>]>([
    ['a preferred member', WITH_SPARE, 'oak', { balancer: 'plain' }],
    ['a member that takes turns', IN_TURN, 'elm', {}],
    ["a provider's second model", TWO_MODELS, 'oak/b', {}],
    ['the spec of a user', WITH_SPARE, 'oak', { specs: specsOn(SHOP, 3, { as: 'admin' }) }],
    ['a streamed spec', WITH_SPARE, 'oak', { specs: specsOn(SHOP, 3, {}, { stream: true }) }],
    ['the second step of a spec', WITH_SPARE, 'oak', { specs: [{ name: 'talk', as: 'ops', steps }] }],
    ['a spec that compares the nodes', WITH_SPARE, 'oak', { specs: compared }],
    ['the only node', WITH_SPARE, 'oak', { nodes: 1 }],
    ['a run with the permission harm', WITH_SPARE, 'oak', { options: { allow: ['spends', 'harm'] } }],
  ])('is red, and starts no cooldown: %s', async (_, shop, member, more) => {
    const outcome = await gate(shop, 3, [forCase(2, member, 500)], more);
    expect([outcome.exitCode, outcome.cooldowns, suspectsOf(outcome)]).toEqual([1, [], [member.split('/')[0]]]);
    expect(chatsTo(outcome, SHOP, 'Case 2.')).toEqual([]);
  });

  test('keeps an entry of `routes` from its route', async () => {
    const outcome = await gate(WITH_SPARE, 0, [forCase(2, 'oak', 500)], { file: { routes } });
    expect([outcome.exitCode > 0, outcome.cooldowns, suspectsOf(outcome), chatsTo(outcome, SHOP)]).toEqual([true, [], ['oak'], []]);
  });

  test('through one node names that node, and says that the call failed twice', async () => {
    const outcome = await gate(WITH_SPARE, 1, [{ ...forCase(1, 'oak', 500), nodes: ['n2'] }]);
    expect([outcome.exitCode, outcome.cooldowns, nodesOf(outcome, SHOP)]).toEqual([1, [], ['n1', 'n3']]);
    expect(outcome.findings).toMatchObject([{ title: 'Calls to provider oak failed through n2 only' }]);
  });

  test('of several specs at once leaves no count behind', async () => {
    const behaviours = [2, 3, 4].map((nth) => forCase(nth, 'oak', 500));
    const outcome = await gate(WITH_SPARE, 5, behaviours);
    expect([outcome.exitCode, outcome.cooldowns, statusesOf(outcome, 'question 5')]).toEqual([1, [], ['pass']]);
  });

  test.each<[string, readonly Behaviour[]]>([
    ['500', [forCase(2, 'oak', 500)]],
    ['400 from every member', [forCase(2, 'oak', 400), forCase(2, 'elm', 400)]],
    ['403 from every member', [forCase(2, 'oak', 403), forCase(2, 'elm', 403)]],
  ])('takes no result from the other specs: %s', async (_, behaviours) => {
    const specs = specsOn(SHOP, 3).map((spec, index) => (index === 1 ? { ...spec, severity: 'warning' } : spec));
    const outcome = await gate(WITH_SPARE, 0, behaviours, { specs, balancer: 'plain' });
    expect([outcome.exitCode, statusesOf(outcome, 'question 1'), statusesOf(outcome, 'question 3')]).toEqual([0, ['pass'], ['pass']]);
  });

  test('can be waived', async () => {
    const outcome = await gate(WITH_SPARE, 3, [forCase(1, 'oak', 500)], { balancer: 'plain', ...waiver('spec-fails-on-component', 'oak') });
    expect(outcome.exitCode).toBe(0);
  });
});

describe('after a rejection', () => {
  test('with 400, the member gets the direct chats of other specs, so that their 500 starts no cooldown', async () => {
    const outcome = await gate(WITH_SPARE, 3, [forCase(1, 'oak', 400), forCase(3, 'oak', 500)]);
    expect([outcome.exitCode, outcome.cooldowns, chatsTo(outcome, 'oak/a', 'Case 1.').length]).toEqual([1, [], 1]);
  });

  test('with 404, the member gets none but those that were under way', async () => {
    const outcome = await gate(WITH_SPARE, 8, [{ member: 'oak', gives: 404, ifPromptHas: QUESTION }]);
    expect([outcome.exitCode, outcome.cooldowns]).toEqual([0, []]);
    expect(chatsTo(outcome, 'oak/a').length).toBeLessThanOrEqual(3);
  });
});

describe('one stray error', () => {
  test.each([429, 500, 529].flatMap((gives) => [[gives, 'a control chat', ''] as const, [gives, 'a spec', QUESTION] as const]))(
    '%i in %s leaves the gate green',
    async (gives, _, ifPromptHas) => {
      const outcome = await gate(IN_TURN, 2, [{ member: 'elm', gives, nodes: ['n2'], ifPromptHas, times: 3 }]);
      expect([outcome.exitCode, outcome.cooldowns, nodesOf(outcome, SHOP)]).toEqual([0, [], ['n1', 'n2', 'n3']]);
    },
  );
});

describe('a dead first choice', () => {
  const dead = [{ member: 'oak', gives: 500 }];
  const streams = { specs: specsOn(SHOP, 2, {}, { stream: true }) };

  test('leaves the gate green, and the route is called on each node', async () => {
    const outcome = await gate(WITH_SPARE, 2, dead);
    expect([outcome.exitCode, nodesOf(outcome, SHOP, 'Case 2.')]).toEqual([0, ['n1', 'n2', 'n3']]);
  });

  test('leaves a streamed spec without a result, until the provider is waived', async () => {
    const [plain, waived] = [
      await gate(WITH_SPARE, 0, dead, streams),
      await gate(WITH_SPARE, 0, dead, { ...streams, ...waiver('provider-down-covered', 'oak') }),
    ];
    expect([plain.exitCode, waived.exitCode]).toEqual([2, 0]);
  });
});

describe('a member that only one node has', () => {
  const common = { shop: { 'oak/a': 10 } };
  const more: Partial<Scenario> = { balancer: 'plain', rotationsOnNodes: { n1: common, n2: common } };
  const throughBalancer = ({ record }: Outcome) =>
    record.observations.filter(({ question, outcome }) => {
      return question.kind === 'http' && question.to.kind === 'balancer' && question.chat && outcome.kind === 'answered';
    });

  test('is not needed on the others for a chat through the balancer', async () => {
    const outcome = await gate(IN_TURN, 1, [], more);
    expect([statusesOf(outcome, 'question 1'), suspectsOf(outcome)]).toEqual([['pass'], ['n3']]);
    expect(throughBalancer(outcome)).toHaveLength(1);
  });

  test('keeps that chat back if it rejects the spec', async () => {
    const outcome = await gate(IN_TURN, 1, [forCase(1, 'elm', 500)], more);
    expect([outcome.exitCode, outcome.cooldowns, throughBalancer(outcome)]).toEqual([1, [], []]);
  });
});

describe("a provider's model listing", () => {
  const listingsOf = ({ record }: Outcome) =>
    record.observations.filter(({ question }) => question.kind === 'http' && question.listsProvider);

  test('shows a cut link, which then gets no chat', async () => {
    const outcome = await gate(WITH_SPARE, 1, [{ member: 'oak', gives: 'cut', nodes: ['n2'] }]);
    expect([outcome.exitCode, suspectsOf(outcome), outcome.calls.filter(({ gave }) => gave === 'cut')]).toEqual([1, ['n2', 'oak'], []]);
    expect(outcome.findings).toMatchObject([{ next: expect.stringContaining('/api/oak/models') }]);
  });

  test.each([404, 500])('blames nobody with the status %i', async (listingStatus) => {
    const outcome = await gate(IN_TURN, 1, [], { listingStatus, options: { quick: false } });
    expect(outcome).toMatchObject({ exitCode: 0, findings: [] });
    expect(listingsOf(outcome)).toHaveLength(2 * 3);
  });

  test('is not requested without a global token', async () => {
    expect(listingsOf(await gate(IN_TURN, 0, [], { file: ONLY_USER, specs: specsOn('oak/a', 1, { as: 'admin' }) }))).toEqual([]);
  });
});

test('the direct chats of twelve specs with a spare add less than half of their time', async () => {
  const { seconds, gateChats } = await gate(WITH_SPARE, 12, [], { file: { limits: { chatsPerMinute: 1000 } } });
  const [controlSeconds, routeSeconds] = [2, 12];
  expect(seconds).toBeLessThan(controlSeconds + 1.5 * routeSeconds);
  const order = gateChats.filter(({ model }) => model === SHOP).toSorted((a, b) => a.sentMs - b.sentMs);
  const cases = order.map(({ prompt }) => Number(/Case (\d+)/.exec(prompt)?.[1]));
  expect(cases).toEqual(cases.toSorted((a, b) => a - b));
});
