import { fileURLToPath } from 'node:url';
import { execaNode } from 'execa';
import { expect, test } from 'vitest';
import { MECHANISMS } from '../../../tools/sim/mechanisms.js';

const RUN_TOOL = fileURLToPath(new URL('../../../tools/run.mjs', import.meta.url));
const simulate = (...args: readonly string[]) => execaNode(RUN_TOOL, ['sim', ...args], { all: true, reject: false });

/** Each of these seeds once had a wrong result. */
const ONCE_WRONG = [
  3, 5, 21, 47, 65, 73, 116, 122, 124, 170, 183, 271, 283, 363, 383, 698, 857, 879, 2236, 4938, 10003, 10015, 10081, 10217, 10411, 10516,
  10679, 10729, 11169, 11191, 11211, 11243, 11327, 11363, 11999, 12487, 12845, 13099, 13784, 13821, 880202, 880235, 7731137, 7731653,
  7731939,
];

test('simulated gates pass on healthy clusters, and name only the broken component of others', async () => {
  const { all, exitCode } = await simulate(...ONCE_WRONG.map(String));
  expect(exitCode, all).toBe(0);
  expect(all).toMatch(/^\d+ healthy: all right.*^\d+ with a fault: all right/ms);
});

test('on a busy cluster, optional tests give way to the time-out', async () => {
  const { all } = await simulate('--timeout', '6m', '--verbose', '880202');
  expect(all).toMatch(/^1 healthy: all right.*reached the time-out: 0/ms);
  expect(all).toMatch(/not tested: security and intermittent failures \(--timeout skipped \d+ tests\)/);
});

test('each mechanism of the runner has a seed whose gate is worse without it', async () => {
  const { all, exitCode } = await simulate('--mechanisms');
  expect(exitCode, all).toBe(0);
  expect(all.match(/^without /gm)).toHaveLength(MECHANISMS.length);
});
