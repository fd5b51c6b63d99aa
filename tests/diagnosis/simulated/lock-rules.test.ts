// The three rules for a node that can lock a provider, and their other sides. tests/runner/locks.test.ts has one lab test for each.

import { afterAll, describe, expect, test } from 'vitest';
import { ONLY_USER } from '../../../tools/sim/harm/files.js';
import type { Outcome } from '../../../tools/sim/harm/outcome.js';
import { type Behaviour, QUESTION, type Scenario, specsOn } from '../../../tools/sim/harm/scenario.js';
import { startSimulator } from '../../../tools/sim/harm/simulator.js';

const simulator = await startSimulator();
afterAll(simulator.stop);

const [SHOP, SMALL, EVEN, ALONE, PICK] = ['rotation/shop', 'rotation/small', 'rotation/even', 'rotation/alone', 'autoselect/pick'];
const CLUSTER = {
  release: '0.100.0',
  rotations: {
    shop: { 'oak/large': 10, 'elm/medium': 5 },
    small: { 'oak/small': 10, 'elm/medium': 5 },
    even: { 'oak/large': 1, 'elm/medium': 1 },
    alone: { 'ash/tiny': 1 },
    hidden: { 'fir/old': 10, 'oak/small': 5, 'elm/medium': 1 },
    gap: { 'oak/large': 10, 'fir/old': 7, 'elm/medium': 5 },
  },
  disabled: ['fir/old'],
  specs: specsOn(SHOP, 2),
};
const KEYLESS = { keyless: ['oak', 'elm', 'ash', 'fir'] };
const OVER_HTTP = { isPlainHttp: true, file: { readRotations: true } };
const AUTOSELECT = { autoselects: { pick: ['shop', 'alone'] }, specs: specsOn(PICK, 2) };
const [OLD, MIXED] = [{ release: '0.99.87' }, { releasesOnNodes: { n1: '0.99.87', n2: '0.99.87' } }];

const denies = (member: string, more: Partial<Behaviour> = {}): Behaviour => ({ member, gives: 403, ...more });
const ON_SPECS = { ifPromptHas: QUESTION };
const named = (model: string, keys = {}, chat = {}) => specsOn(model, 1, { name: model, ...keys }, chat);
const routesOn = (model: string, expect = {}) => ({ routes: [{ id: 'route', model, expect }] });

const gate = (more: Partial<Scenario>) => simulator.run({ ...CLUSTER, ...more });
const threeGates = (more: Partial<Scenario>) => simulator.runGates({ ...CLUSTER, ...more }, 3);

const summaryOf = ({ exitCode, findings, locks }: Outcome) => ({
  exitCode,
  said: findings.map(({ severity, culprits }) => [severity, ...culprits.map(({ level }) => level)].join(' ')),
  locked: Object.keys(locks),
});
const resultOf = async (more: Partial<Scenario>) => summaryOf(await gate(more));
const callsOf = ({ calls }: Outcome, provider: string) => calls.filter(({ member }) => member.startsWith(`${provider}/`)).length;
const textOf = ({ document }: Outcome) => JSON.stringify(document);
const GREEN = { exitCode: 0, said: [], locked: [] };

describe('know the members, or stay out', () => {
  test.each<[string, Partial<Scenario>, string]>([
    ['without a global token', { file: ONLY_USER }, 'add a global token under identities'],
    ['over plain HTTP', { isPlainHttp: true }, 'set readRotations: true'],
    ['without both', { isPlainHttp: true, file: ONLY_USER }, 'under identities, and set readRotations: true'],
    ['with compareProviderSettings: false', { file: { compareProviderSettings: false } }, 'set readRotations: true'],
    ['for a stream', { file: ONLY_USER, specs: named(SHOP, { as: 'admin' }, { stream: true }) }, 'add a global token'],
    ['for an autoselect', { isPlainHttp: true, ...AUTOSELECT }, 'set readRotations: true'],
    ['for an entry of routes', { isPlainHttp: true, specs: [], file: routesOn(SHOP) }, 'set readRotations: true'],
    ['in a full gate', { isPlainHttp: true, options: { quick: false } }, 'set readRotations: true'],
  ])('%s, no provider gets a chat, and the report names the change', async (_, keys, change) => {
    const outcome = await gate({ balancer: 'plain', specs: specsOn(SHOP, 2, { as: 'admin' }), ...keys });
    expect([summaryOf(outcome), outcome.calls]).toEqual([{ exitCode: 2, said: [], locked: [] }, []]);
    expect(JSON.stringify(outcome.document.inconclusive)).toContain(change);
  });

  test('in a mixed cluster, only the older nodes get the chats, and the balancer none', async () => {
    const { gateChats } = await gate({ ...MIXED, balancer: 'plain', isPlainHttp: true });
    const served = gateChats.filter(({ calls }) => calls.length > 0);
    expect(new Set(served.map(({ node, isThroughBalancer }) => isThroughBalancer || node))).toEqual(new Set(['n1', 'n2']));
  });

  test.each<[string, Partial<Scenario>]>([
    ['readRotations', OVER_HTTP],
    ['--allow harm', { isPlainHttp: true, options: { allow: ['spends', 'harm'] } }],
    ['an older release', { ...OLD, isPlainHttp: true }],
    ['an older release without a global token', { ...OLD, file: ONLY_USER }],
  ])('with %s, the specs pass', async (_, keys) => {
    expect(await resultOf({ specs: specsOn(SHOP, 2, { as: 'admin' }), ...keys })).toEqual(GREEN);
  });

  test('a route that the nodes lack still fails, and a caller whom they refuse still passes', async () => {
    for (const keys of [{ isPlainHttp: true }, { file: ONLY_USER }]) {
      expect(await resultOf({ ...keys, specs: named('rotation/typo', { as: 'admin' }) })).toMatchObject({ exitCode: 1 });
      expect(await resultOf({ ...keys, specs: named(SHOP, { as: 'nobody', expect: { status: 401 } }) })).toEqual(GREEN);
    }
  });

  test('a record keeps only the version of a login page, and a run with a global token fetches none', async () => {
    const pagesIn = ({ record }: Outcome) =>
      record.observations.flatMap(({ question, outcome }) => ('path' in question && question.path === '/dashboard/login' ? outcome : []));
    const blind = await gate({ nodes: 1, file: ONLY_USER, specs: [] });
    expect(pagesIn(blind)).toMatchObject([{ answer: { body: 'AISBF Dashboard <span>v0.100.0<' } }]);
    expect(pagesIn(await gate({ nodes: 1 }))).toEqual([]);
  });

  test('a disabled member gets no chat, whatever it would reply', async () => {
    const outcome = await gate({ ...OVER_HTTP, ...KEYLESS, behaviours: [denies('fir')], specs: named('rotation/hidden') });
    expect([summaryOf(outcome), callsOf(outcome, 'fir')]).toEqual([GREEN, 0]);
  });

  test.each(['rotation/hidden', 'rotation/gap'])('a rejected key in %s is a warning, in each of three gates', async (model) => {
    const gates = await threeGates({ ...OVER_HTTP, behaviours: [denies('oak', { gives: 401 })], specs: named(model) });
    expect(gates.map(summaryOf)).toEqual(gates.map(() => ({ exitCode: 0, said: ['warning oak'], locked: [] })));
  });
});

describe('send a provider only what its route would send', () => {
  test.each<[string, Partial<Scenario>]>([
    ['it needs no key', KEYLESS],
    ['the run cannot read whether it needs one', OVER_HTTP],
    ['it needs no key, in a full gate', { ...KEYLESS, balancer: 'plain', options: { quick: false } }],
  ])('if %s, it gets no listing and an idle spare no chat, which the report says', async (_, keys) => {
    const outcome = await gate({ listingStatus: 403, behaviours: [denies('elm')], ...keys });
    expect([summaryOf(outcome), outcome.listings, callsOf(outcome, 'elm')]).toEqual([GREEN, [], 0]);
    expect(outcome.document.coverage?.notCovered.map(({ area }) => area)).toContain('the spare elm');
  });

  test.each<[string, Partial<Scenario>]>([
    ['that needs a key', {}],
    ['on an older release', { ...OLD, ...KEYLESS }],
  ])('a provider %s gets both, so a dead spare is a warning', async (_, keys) => {
    const outcome = await gate({ behaviours: [denies('elm', { gives: 401 })], ...keys });
    expect([summaryOf(outcome), outcome.listings.length]).toEqual([{ exitCode: 0, said: ['warning elm'], locked: [] }, 6]);
    expect(textOf(outcome)).not.toContain('the spare elm');
  });

  test.each([
    ['an idle spare', 'elm', SHOP],
    ['a disabled member', 'fir', 'rotation/gap'],
  ])('%s that an older node finds denied gets no chat through a node that could lock it', async (_, provider, model) => {
    const outcome = await gate({ ...MIXED, ...KEYLESS, behaviours: [denies(provider, { gives: 401 })], specs: named(model) });
    expect(outcome.locks).toEqual({});
    expect(callsOf(outcome, provider)).toBe(2);
  });

  test.each([
    ['first', { n1: '0.99.87', n2: '0.99.87' }],
    ['last', { n3: '0.99.87' }],
  ])('nor does its other model, if the older nodes come %s', async (_, releasesOnNodes) => {
    const rotations = { shop: CLUSTER.rotations.shop, small: { 'oak/small': 10, 'elm/small': 5 } };
    const specs = [...named(SHOP), ...named(SMALL)];
    const outcome = await gate({ releasesOnNodes, ...KEYLESS, rotations, specs, behaviours: [denies('elm', { gives: 401 })] });
    expect([outcome.locks, callsOf(outcome, 'elm') > 0]).toEqual([{}, true]);
  });

  test('nor does a disabled model of a provider that works', async () => {
    const keys = { rotations: { shop: { 'oak/old': 20, ...CLUSTER.rotations.shop } }, disabled: ['oak/old'] };
    const outcome = await gate({ releasesOnNodes: { n1: '0.99.87' }, ...KEYLESS, ...keys, behaviours: [denies('oak/old')] });
    expect([outcome.locks, outcome.calls.some(({ member }) => member === 'oak/old')]).toEqual([{}, true]);
  });

  test("a spare's server error on an older node is compared if the newer nodes call its provider anyway", async () => {
    const rotations = { shop: { 'elm/medium': 5, 'oak/large': 10 }, small: { 'elm/small': 10 } };
    const keys = { releasesOnNodes: { n1: '0.99.87' }, ...KEYLESS, rotations, specs: [...named(SHOP), ...named(SMALL)] };
    const stray = await resultOf({ ...keys, behaviours: [denies('elm', { gives: 500, times: 3, nodes: ['n1'] })] });
    expect(stray.said.join()).not.toContain('elm');
    expect(await gate({ ...keys, behaviours: [denies('elm/medium', { gives: 500 })] })).toMatchObject({ cooldowns: [], locks: {} });
  });

  test('after a server error on an older node, a node that has disabled the member is no witness', async () => {
    const behaviours = [denies('fir', { nodes: ['n1'] }), denies('fir', { gives: 500, ...ON_SPECS })];
    const releasesOnNodes = { n2: '0.99.87', n3: '0.99.87' };
    const outcome = await gate({ releasesOnNodes, ...KEYLESS, behaviours, specs: named('rotation/hidden') });
    expect([outcome.locks, callsOf(outcome, 'fir') > 0]).toEqual([{}, true]);
  });

  test('a spare serves once the first choice is down or rejects a spec, and the one behind it stays idle', async () => {
    for (const failure of [{ gives: 404 }, { gives: 400, ...ON_SPECS }]) {
      const rotations = { shop: { 'oak/large': 10, 'elm/medium': 5, 'ash/tiny': 1 } };
      const outcome = await gate({ ...KEYLESS, rotations, behaviours: [denies('oak', failure), denies('ash')] });
      expect([summaryOf(outcome), callsOf(outcome, 'ash')]).toEqual([{ exitCode: 0, said: ['warning oak'], locked: [] }, 0]);
    }
  });

  test('the listing of a provider that needs a key shows a cut link, so three gates start no cooldown', async () => {
    const gates = await threeGates({ behaviours: [{ member: 'oak', gives: 'cut', nodes: ['n2'] }] });
    expect(gates.map((one) => [summaryOf(one).said, one.cooldowns])).toEqual(gates.map(() => [['error n2 oak'], []]));
  });

  test('a provider that hangs is the suspect, and no node', async () => {
    const outcome = await gate({ ...KEYLESS, behaviours: [{ member: 'oak', gives: 'right', takesMs: 600_000 }] });
    expect(summaryOf(outcome).said.join()).toMatch(/^\w+ oak$/);
  });
});

describe('one lock ends it', () => {
  const twoRoutes = ['one', 'two'].map((name) => ({
    name,
    as: 'ops',
    steps: [{ chat: { model: ALONE, prompt: 'hi' } }, { chat: { model: SHOP, prompt: `${QUESTION} ${name}` } }],
  }));

  test.each<[string, Partial<Scenario>]>([
    ['a control chat', { ...KEYLESS, behaviours: [denies('oak')] }],
    ['a control chat through two of three nodes', { ...KEYLESS, behaviours: [denies('oak', { nodes: ['n2', 'n3'] })] }],
    ['several specs', { ...KEYLESS, behaviours: [denies('oak', ON_SPECS)], specs: specsOn(SHOP, 6) }],
    ['specs that name it', { ...KEYLESS, behaviours: [denies('oak', ON_SPECS)], specs: specsOn('oak/large', 3) }],
    [
      'specs that name it, without a global token',
      { ...KEYLESS, behaviours: [denies('oak', ON_SPECS)], file: ONLY_USER, specs: specsOn('oak/large', 3, { as: 'admin' }) },
    ],
    ['the specs of an autoselect', { ...AUTOSELECT, behaviours: [denies('oak', ON_SPECS)] }],
    ['specs that call two routes', { behaviours: [denies('oak', ON_SPECS)], specs: twoRoutes }],
    ['only streams', { behaviours: [denies('oak', { onlyInStreams: true })], specs: specsOn(SHOP, 2, {}, { stream: true }) }],
  ])('a provider that denies %s is locked on one node, also after three gates, and none is green', async (_, keys) => {
    const gates = await threeGates({ balancer: 'plain', ...keys });
    expect(gates.map(({ exitCode, locks }) => [exitCode > 0, Object.values(locks)])).toEqual(gates.map(() => [true, [['oak']]]));
  });

  test('the first choice of another option with the same spare is no suspect', async () => {
    const rotations = { shop: CLUSTER.rotations.shop, other: { 'ash/tiny': 10, 'elm/medium': 5 } };
    const keys = { rotations, autoselects: { pick: ['shop', 'other'] }, specs: specsOn(PICK, 1) };
    expect((await resultOf({ ...keys, behaviours: [denies('oak', ON_SPECS)] })).said).toEqual([expect.stringMatching(/^error .*oak$/)]);
    // Without a finding against that other first choice, the failover is still reported.
    expect((await resultOf({ ...keys, behaviours: [denies('oak', { gives: 400, ...ON_SPECS })] })).said).toContain('warning oak');
  });

  test('the report admits a lock of its own', async () => {
    expect(textOf(await gate({ ...KEYLESS, behaviours: [denies('oak', ON_SPECS)] }))).toContain('this run may have locked oak on n');
  });

  test('an earlier lock keeps the provider from the other nodes, also if the run does not test the node that has it', async () => {
    for (const options of [{}, { nodes: ['n1'] }]) {
      const outcome = await gate({ locks: { n2: ['oak'] }, options });
      expect([outcome.exitCode > 0, callsOf(outcome, 'oak')]).toEqual([true, 0]);
    }
  });

  test('without a global token, a spec that names a provider calls no node that the run does not test', async () => {
    const keys = { ...KEYLESS, file: ONLY_USER, specs: specsOn('oak/large', 2, { as: 'admin' }), options: { nodes: ['n1'] } };
    expect(await resultOf({ ...keys, behaviours: [denies('oak', { nodes: ['n3'] })] })).toEqual(GREEN);
  });

  test('the lock of an idle spare or of an unused provider costs no result, and an older node still calls a locked provider', async () => {
    expect(await resultOf({ ...KEYLESS, locks: { n2: ['elm', 'ash'] } })).toMatchObject({ exitCode: 0 });
    expect(callsOf(await gate({ ...MIXED, locks: { n3: ['oak'] } }), 'oak')).toBeGreaterThan(0);
  });
});

describe('a direct chat shows the denial of a provider that needs a key, without a lock', () => {
  const [DENIED_SPECS, REJECTED_KEY] = [[denies('oak', ON_SPECS)], [denies('oak', { gives: 401 })]];
  const [RED, WARNED] = [
    { exitCode: 1, said: ['error oak'] },
    { exitCode: 0, said: ['warning oak'] },
  ];
  const REFUSAL = named(ALONE, { expect: { status: 429 } });

  test.each<[string, Partial<Scenario>, object]>([
    ['some specs', { behaviours: [denies('oak', { ifPromptHas: 'Case 2' })], specs: specsOn(SHOP, 5) }, RED],
    ['specs, over plain HTTP', { ...OVER_HTTP, behaviours: DENIED_SPECS }, RED],
    ['specs of members in turn', { behaviours: DENIED_SPECS, specs: specsOn(EVEN, 3) }, RED],
    [
      'a stream and an entry of routes',
      { behaviours: DENIED_SPECS, specs: named(SHOP, {}, { stream: true }), file: routesOn(EVEN, { prompt: QUESTION }) },
      { exitCode: 1 },
    ],
    [
      'a spec after a 404 for another',
      {
        behaviours: [denies('oak', { gives: 404, ifPromptHas: 'Case 1' }), denies('oak', { ifPromptHas: 'Case 8' })],
        specs: specsOn(SHOP, 8),
      },
      { exitCode: 1 },
    ],
    ['specs, in a mixed cluster', { ...MIXED, behaviours: DENIED_SPECS }, { exitCode: 1 }],
    ['specs, if only an older node is tested', { ...MIXED, behaviours: DENIED_SPECS, options: { nodes: ['n1'] } }, { exitCode: 0 }],
    ['a spec that expects a refusal', { behaviours: [denies('ash', ON_SPECS)], specs: REFUSAL }, { exitCode: 2 }],
    ['that spec with 400', { behaviours: [denies('ash', { gives: 400, ...ON_SPECS })], specs: REFUSAL }, { exitCode: 0 }],
    [
      'a spec that names it and expects that',
      { behaviours: [denies('ash', ON_SPECS)], specs: named('ash/tiny', { expect: { status: 403 } }) },
      { exitCode: 0 },
    ],
    ['every chat', { behaviours: REJECTED_KEY, specs: [SHOP, SMALL, EVEN].flatMap((one) => named(one)), file: routesOn(SHOP) }, WARNED],
    ['every chat of a full gate', { behaviours: REJECTED_KEY, file: routesOn(SHOP), options: { quick: false } }, WARNED],
    ['every chat of routes alone', { behaviours: REJECTED_KEY, specs: [], file: routesOn(SHOP) }, WARNED],
    ['every chat of a stream', { behaviours: REJECTED_KEY, specs: named(SHOP, {}, { stream: true }) }, { ...WARNED, exitCode: 2 }],
    ['every chat, beside a wrong spare', { behaviours: [...REJECTED_KEY, { member: 'elm', gives: 'wrong' }] }, { exitCode: 1 }],
    ['every chat, without a spare', { behaviours: [denies('ash', { gives: 401 })], specs: named(ALONE) }, { ...RED, said: ['error ash'] }],
    ['every chat with 403, without a spare', { behaviours: [denies('ash')], specs: named(ALONE) }, { ...RED, said: ['error ash'] }],
    ['specs, beside a spare whose key is rejected', { behaviours: [...DENIED_SPECS, denies('elm', { gives: 401 })] }, { exitCode: 1 }],
    [
      'every chat of routes without a spare',
      { behaviours: [denies('ash', { gives: 401 })], specs: [], file: routesOn(ALONE) },
      { ...RED, said: ['error ash'] },
    ],
    ['one model', { behaviours: [denies('oak/small')], specs: [...named(SMALL), ...named(SHOP)], options: { quick: false } }, RED],
    [
      'every chat through one node, with two routes',
      { ...OVER_HTTP, behaviours: [denies('oak', { gives: 401, nodes: ['n2'] })], file: { ...OVER_HTTP.file, routes: [SHOP, EVEN] } },
      { exitCode: 1, said: ['error n2 oak'] },
    ],
    [
      'every chat of a spare that a rejected spec reaches',
      { behaviours: [denies('elm', { gives: 401 }), denies('oak', { gives: 400, ...ON_SPECS })] },
      { exitCode: 1 },
    ],
  ])('%s', async (_, keys, expected) => {
    expect(await resultOf({ balancer: 'plain', ...keys })).toMatchObject({ ...expected, locked: [] });
  });
});
