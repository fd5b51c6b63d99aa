import { afterAll, expect, test } from 'vitest';
import type { Outcome } from '../../../tools/sim/harm/outcome.js';
import { QUESTION, type Scenario, specsOn } from '../../../tools/sim/harm/scenario.js';
import { startSimulator } from '../../../tools/sim/harm/simulator.js';
import { variable } from '../../../tools/sim/world/cluster-file.js';
import { REDIS_PREFIXES } from '../../../tools/sim/world/nodes.js';

const simulator = await startSimulator();
afterAll(simulator.stop);

const SHOP = 'rotation/shop';
const TTL_SECONDS = 600;
const DEAD_SPARE = [{ member: 'elm', gives: 500 }];

/** With this pace, twelve specs outlast the entries of the response cache. */
const gate = ({ file, ...more }: Partial<Scenario>) =>
  simulator.run({
    rotations: { shop: { 'oak/a': 10, 'elm/b': 5 } },
    specs: specsOn(SHOP, 12),
    file: { redis: { url: variable('REDIS'), ...REDIS_PREFIXES }, limits: { chatsPerMinute: 4 }, ...file },
    ...more,
  });

const statusesOf = ({ results }: Outcome, part: string) =>
  results.filter(({ test }) => test.check === 'shared-cache' && test.part === part).map(({ result }) => result.status);

const freshChatsOf = ({ record }: Outcome) =>
  record.observations.filter(({ question }) => question.kind === 'http' && question.chat?.variant === 'fresh');

test.each<[string, Partial<Scenario>, number]>([
  ['a rotation of specs', {}, 0],
  ['a declared route', { file: { routes: ['oak/a'] } }, 0],
  ['a declared rotation with a dead spare', { file: { routes: [SHOP] }, behaviours: DEAD_SPARE }, 3],
  ['an autoselect with a dead spare', { autoselects: { desk: ['shop'] }, specs: specsOn('autoselect/desk', 8), behaviours: DEAD_SPARE }, 3],
])('a run that outlasts the TTL still tests the cache: %s', async (_, scenario, freshChats) => {
  const outcome = await gate(scenario);
  expect(outcome.seconds).toBeGreaterThan(TTL_SECONDS);
  expect([...statusesOf(outcome, 'write'), ...statusesOf(outcome, 'read')]).toEqual(Array(6).fill('pass'));
  expect(outcome.exitCode).toBe(0);
  expect(freshChatsOf(outcome)).toHaveLength(freshChats);
});

test('such a run names a node that does not read the cache', async () => {
  const outcome = await gate({ nodesWithCacheMisses: ['n2'] });
  expect(statusesOf(outcome, 'read')).toEqual(['pass', 'fail', 'pass']);
  expect(outcome.findings).toMatchObject([{ culprits: [{ level: 'n2' }] }]);
});

test('in a short run, the specs still go before the reads', async () => {
  const outcome = await gate({ specs: specsOn(SHOP, 3), file: { limits: { chatsPerMinute: 40 } } });
  const firstHit = outcome.gateChats.findIndex(({ calls }) => calls.length === 0);
  expect(statusesOf(outcome, 'read')).toEqual(['pass', 'pass', 'pass']);
  expect(firstHit).toBeGreaterThan(outcome.gateChats.findLastIndex(({ prompt }) => prompt.includes(QUESTION)));
});
