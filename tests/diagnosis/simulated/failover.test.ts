import { afterAll, describe, expect, test } from 'vitest';
import { harmedRequests } from '../../../tools/sim/harm/oracle.js';
import type { Outcome } from '../../../tools/sim/harm/outcome.js';
import { type Behaviour, QUESTION, type Scenario, specsOn } from '../../../tools/sim/harm/scenario.js';
import { startSimulator } from '../../../tools/sim/harm/simulator.js';

const simulator = await startSimulator();
afterAll(simulator.stop);

const SHOP = 'rotation/shop';
const WITH_SPARE = { 'oak/large': 10, 'elm/big': 5 };
const TWO_MODELS = { 'oak/large': 10, 'oak/small': 10 };

const gate = (scenario: Partial<Scenario>) => simulator.run({ rotations: { shop: WITH_SPARE }, specs: specsOn(SHOP, 1), ...scenario });
const rejects = (member: string, more: Partial<Behaviour> = {}): Behaviour => ({ member, gives: 400, ifPromptHas: QUESTION, ...more });
const dead = (member: string): Behaviour => ({ member, gives: 500 });
const asRoute = (expected: object) => ({
  specs: [],
  file: { routes: [{ id: 'shop', model: SHOP, identities: ['ops'], expect: expected }] },
});

const streamsOf = ({ gateChats }: Outcome) => gateChats.filter(({ stream }) => stream);
const saidBy = ({ findings }: Outcome) =>
  findings.map(({ severity, culprits }) => [severity, ...culprits.map(({ level }) => level)].join(' '));

describe('a stream that every member has rejected directly', () => {
  const specs = specsOn(SHOP, 1, {}, { stream: true });
  const behaviours = [rejects('oak'), rejects('elm')];

  test.each<[string, Partial<Scenario>]>([
    ['a spec', { balancer: 'plain' }],
    ['a spec on a single node', { nodes: 1 }],
    ['a spec on AISBF 0.100.0', { release: '0.100.0' }],
    ['an entry of routes', asRoute({ streaming: true, prompt: QUESTION })],
    [
      'the first of several specs after a 404',
      { specs: specsOn(SHOP, 2, {}, { stream: true }), behaviours: [rejects('oak', { gives: 404 }), rejects('elm', { gives: 404 })] },
    ],
  ])('fails %s, and does not go through its route', async (_, keys) => {
    const outcome = await gate({ specs, behaviours, ...keys });
    expect(outcome).toMatchObject({ exitCode: 1, cooldowns: [] });
    expect(streamsOf(outcome)).toEqual([]);
    expect(saidBy(outcome).join()).not.toMatch(/\bn\d|balancer/);
  });

  test('on one node still goes through the other, and costs the application nothing', async () => {
    const cluster = { nodes: 2, rotations: { shop: TWO_MODELS }, applications: [{ model: 'oak/large' }] };
    const outcome = await gate({ ...cluster, specs, behaviours: [rejects('oak', { nodes: ['n2'] })] });
    expect(outcome).toMatchObject({ exitCode: 1, cooldowns: [] });
    expect(new Set(streamsOf(outcome).map(({ node }) => node))).toEqual(new Set(['n1']));
    expect(harmedRequests(outcome)).toEqual([]);
  });

  const STREAMS_ONLY = { gives: 400, says: 'This model only supports stream mode', exceptInStreams: true };

  test.each<[string, Partial<Scenario>, number]>([
    ['the spare accepts it', { behaviours: [rejects('oak')] }, 0],
    [
      'the spare accepts it, and is wrong only in streams',
      { behaviours: [rejects('oak'), { member: 'elm', gives: 'wrong-in-streams' }] },
      1,
    ],
    ['a rejection asks for a stream', { behaviours: [rejects('oak', STREAMS_ONLY), rejects('elm')] }, 0],
    ['a member has failed its control chat', { behaviours: [{ member: 'oak', ...STREAMS_ONLY }, rejects('elm')] }, 0],
    ['harm is allowed', { options: { allow: ['spends', 'harm'] } }, 1],
  ])('goes through its route if %s', async (_, keys, exitCode) => {
    const outcome = await gate({ specs, behaviours, ...keys });
    expect(streamsOf(outcome)).not.toEqual([]);
    expect(outcome.exitCode).toBe(exitCode);
  });
});

describe('a first choice that an application has put into cooldown', () => {
  const applications = [{ model: SHOP, everyMs: 1000 }];
  const hidden = { rotations: { shop: { ...TWO_MODELS, 'elm/big': 5 } }, behaviours: [dead('oak')], applications };

  test.each<[string, Partial<Scenario>]>([
    ['a spec', {}],
    ['an entry of routes', asRoute({})],
    ['an entry of routes with a prompt', asRoute({ prompt: QUESTION, content: 'at seven' })],
  ])('with another member leaves %s without a result, until its finding is waived', async (_, keys) => {
    const outcome = await gate({ ...hidden, ...keys });
    expect(outcome.exitCode).toBe(2);
    expect(JSON.stringify(outcome.document)).toContain('remove it from the route, or waive its finding');
    const waivers = outcome.findings.map(({ id }) => ({ finding: id, culprits: ['oak'], reason: 'known', expires: '2999-01-01' }));
    expect(await gate({ ...hidden, ...keys, file: { ...keys.file, waivers } })).toMatchObject({ exitCode: 0 });
  });

  test.each<[string, Partial<Scenario>]>([
    ['it is the only member in cooldown', { rotations: { shop: WITH_SPARE } }],
    ['the nodes run AISBF 0.100.0', { release: '0.100.0' }],
    [
      'only spares are in cooldown',
      { rotations: { shop: { 'elm/big': 20, ...TWO_MODELS } }, applications: [{ model: 'oak/large', everyMs: 1000 }] },
    ],
  ])('is a warning if %s', async (_, keys) => {
    const outcome = await gate({ ...hidden, ...keys });
    expect(outcome).toMatchObject({ exitCode: 0, cooldowns: ['oak'] });
    expect(saidBy(outcome)).toEqual(['warning oak']);
  });
});

describe('a first choice that rejects a spec on one node', () => {
  const rotations = { shop: { ...WITH_SPARE, 'fir/huge': 5 } };
  const onFirstNode = rejects('oak', { gives: 401, nodes: ['n1'] });
  const wrongOn = (node: string): Behaviour => ({ member: 'fir', gives: 'wrong', ifPromptHas: QUESTION, nodes: [node] });
  const clientRequests = [{ model: SHOP, prompt: QUESTION, stream: false }];

  test.each([
    ['n2', 401],
    ['n3', 400],
  ])('fails it if a spare is wrong on %s, where the cooldown after a %i sends the applications too', async (node, gives) => {
    const outcome = await gate({ rotations, behaviours: [{ ...onFirstNode, gives }, wrongOn(node)], clientRequests });
    expect(outcome.clientChats.some(({ hasRightReply }) => !hasRightReply)).toBe(true);
    expect(outcome).toMatchObject({ exitCode: 1, cooldowns: [] });
    expect(saidBy(outcome).filter((said) => said.startsWith('error'))).toEqual(['error fir']);
    expect(outcome.results.filter(({ result }) => result.status === 'fail').map(({ test }) => test.node)).toEqual([node]);
  });

  test('is a warning if the spares are right on all nodes', async () => {
    const outcome = await gate({ rotations, behaviours: [onFirstNode] });
    expect(outcome).toMatchObject({ exitCode: 0, cooldowns: [] });
    expect(saidBy(outcome)).toEqual(['warning oak']);
  });

  test('is a warning on AISBF 0.100.0, where a rejection starts no cooldown', async () => {
    const behaviours = [{ ...onFirstNode, gives: 400 }, wrongOn('n3')];
    const outcome = await gate({ release: '0.100.0', rotations, behaviours, clientRequests });
    expect(outcome.clientChats.every(({ hasRightReply }) => hasRightReply)).toBe(true);
    expect(outcome.exitCode).toBe(0);
  });
});

describe('a first choice that fails on every node', () => {
  const callsRoute = ({ gateChats }: Outcome): boolean => gateChats.some(({ model }) => model === SHOP);

  test.each([429, 500, 529])(
    'with %i for some seconds after it has worked gets no chat through the route, and no cooldown',
    async (gives) => {
      const outcome = await gate({ behaviours: [{ member: 'oak', gives, afterMs: 700, forMs: 20_000 }] });
      expect(outcome.calls).toContainEqual({ member: 'oak/large', gave: 'right' });
      expect([callsRoute(outcome), outcome.cooldowns]).toEqual([false, []]);
      expect(outcome.exitCode).not.toBe(0);
    },
  );

  test('from the start is passed over by its route, which passes with a warning', async () => {
    const outcome = await gate({ behaviours: [dead('oak')] });
    expect([callsRoute(outcome), outcome.exitCode, saidBy(outcome)]).toEqual([true, 0, ['warning oak']]);
  });
});
