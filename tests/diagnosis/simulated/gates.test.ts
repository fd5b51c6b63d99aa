import { fileURLToPath } from 'node:url';
import { execaNode } from 'execa';
import { expect, test } from 'vitest';

const RUN_TOOL = fileURLToPath(new URL('../../../tools/run.mjs', import.meta.url));
const simulate = (...args: readonly string[]) => execaNode(RUN_TOOL, ['sim', ...args], { all: true, reject: false });

/** Each of these seeds once had a wrong result. The nightly workflow has more of them. */
const ONCE_WRONG = [3, 21, 65, 116, 170];

test('simulated gates pass on healthy clusters, and name only the broken component of others', async () => {
  const { all, exitCode } = await simulate(...ONCE_WRONG.map(String));
  expect(exitCode, all).toBe(0);
  expect(all).toMatch(/^\d+ healthy: all right.*^\d+ with a fault: all right/ms);
});

test('on a busy cluster, optional tests give way to the time-out', async () => {
  const { all } = await simulate('--timeout', '6m', '--verbose', '880202');
  expect(all).toMatch(/^1 healthy: all right.*reached the time-out: 0/ms);
  expect(all).toMatch(/not tested: security and intermittent failures \(--timeout skipped \d+ test cases\)/);
});
