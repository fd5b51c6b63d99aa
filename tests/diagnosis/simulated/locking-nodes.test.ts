// These tests show that the simulation has the locks of AISBF 0.100.0. They rest on no rule of the guard.

import { afterAll, expect, test } from 'vitest';
import { QUESTION, type Scenario, specsOn } from '../../../tools/sim/harm/scenario.js';
import { startSimulator } from '../../../tools/sim/harm/simulator.js';

const simulator = await startSimulator();
afterAll(simulator.stop);

const SHOP = 'rotation/shop';
const CLUSTER = { release: '0.100.0', nodes: 2, rotations: { shop: { 'oak/large': 10, 'elm/large': 5 } } };
const DENIED = [{ member: 'oak', gives: 401, ifPromptHas: QUESTION }];

/** Returns the last chat of an application on each node, without a gate. */
async function lastChats(model: string, keys: Partial<Scenario>) {
  const applications = [{ model, asksLikeSpecs: true }];
  const { chatsWithoutGate } = await simulator.run({ ...CLUSTER, specs: [], options: { allow: [] }, applications, ...keys });
  return chatsWithoutGate.slice(-2).map(({ calls, locked }) => ({ called: calls.map(({ member }) => member), locked }));
}

const SPARE_SERVES = { called: ['elm/large'], locked: ['oak'] };

test('a denial through a route locks the provider, but not on an older node', async () => {
  const chats = await lastChats(SHOP, { behaviours: DENIED, releasesOnNodes: { n2: '0.99.87' } });
  expect(chats).toMatchObject([SPARE_SERVES, { locked: [] }]);
});

test('a direct denial locks only a keyless provider', async () => {
  expect(await lastChats('oak/large', { behaviours: DENIED })).toMatchObject([{ locked: [] }, { locked: [] }]);
  expect(await lastChats('oak/large', { behaviours: DENIED, keyless: ['oak'] })).toMatchObject([{ locked: ['oak'] }, { locked: ['oak'] }]);
});

test('a route passes over a disabled member, and over a lock on its node', async () => {
  expect(await lastChats(SHOP, { disabled: ['oak/large'] })).toMatchObject([{ called: ['elm/large'] }, { called: ['elm/large'] }]);
  expect(await lastChats(SHOP, { locks: { n1: ['oak'] } })).toEqual([SPARE_SERVES, { called: ['oak/large'], locked: [] }]);
});

test('a lock belongs to the gate whose request caused it, and outlasts that gate', async () => {
  const options = { allow: ['spends', 'harm'] } as const;
  const scenario = { ...CLUSTER, keyless: ['oak'], behaviours: DENIED, specs: specsOn('oak/large', 1), locks: { n1: ['elm'] } };
  const gates = await simulator.runGates(scenario, [{ options: { allow: [] } }, { options }, { options }]);
  expect(gates.map(({ ownLocks }) => ownLocks)).toEqual([{}, { n1: ['oak'], n2: ['oak'] }, {}]);
  expect(gates.at(-1)?.locks).toEqual({ n1: ['elm', 'oak'], n2: ['oak'] });
});

test('a denied model listing locks only a keyless provider', async () => {
  const specs = ['oak', 'elm'].map((id) => ({ name: id, as: 'ops', request: `GET /api/${id}/models` }));
  const options = { allow: ['spends', 'harm'] } as const;
  const { locks, listings } = await simulator.run({ ...CLUSTER, keyless: ['oak'], listingStatus: { oak: 403, elm: 403 }, specs, options });
  expect(locks).toEqual({ n1: ['oak'], n2: ['oak'] });
  expect(listings).toContainEqual({ from: 'gate', node: 'n1', provider: 'elm' });
});

test('over plain HTTP, a gate reads the rotations only with readRotations', async () => {
  const scenario = { ...CLUSTER, isPlainHttp: true, specs: specsOn(SHOP, 1) };
  const gates = await simulator.runGates(scenario, [{}, { file: { readRotations: true } }]);
  expect(gates.map(({ record }) => JSON.stringify(record).includes('list_rotations'))).toEqual([false, true]);
});
