import { countBy } from 'es-toolkit';
import { expect, it } from 'vitest';
import { answered } from '../../../../testing/checks/outcomes.js';
import { instead, type Where } from '../../../../testing/stored/edits.js';
import { healthy } from '../../../../testing/stored/records.js';
import { contextOf, rerun } from '../../../../testing/stored/rerun.js';
import type { Cluster } from '../../../cluster-file/cluster.js';
import { planRun } from '../../../runner/plan.js';
import { nodeHealth } from '../../verify/node-health/check.js';
import { routeMatrix } from '../../verify/route-matrix/check.js';

const checks = [nodeHealth, routeMatrix];
const observing = (observeMs: number): Partial<Cluster> => ({
  limits: { ...healthy().started.cluster.limits, observeMs },
  allow: ['spends'],
});
const FAILURE = answered(500, { detail: "Error code: 500 - {'error': {'message': 'down'}}" });

function controlsOf(failing: readonly string[], { observeMs = 1, alsoFails = '' } = {}) {
  const fails: Where = (request) =>
    request.kind === 'http' &&
    request.chat !== undefined &&
    request.factors.provider === 'alpha' &&
    (failing.includes(request.factors.node ?? '') || request.chat.variant === alsoFails);
  const { sent } = rerun({ checks, cluster: observing(observeMs), edits: [instead(fails, FAILURE)] });
  return sent.flatMap((one) => (one.kind === 'http' && one.chat?.variant?.startsWith('control') ? one : []));
}

const byNode = (controls: ReturnType<typeof controlsOf>) => countBy(controls, ({ factors }) => String(factors.node));

it('repeats calls through the other nodes, each with a new prompt, if a provider failed through one node', () => {
  const controls = controlsOf(['aisbf-3']);
  expect(byNode(controls)).toEqual({ 'aisbf-1': 8, 'aisbf-2': 8 });
  expect(new Set(controls.map(({ factors }) => factors.provider))).toEqual(new Set(['alpha']));
  expect(new Set(controls.map(({ body }) => JSON.stringify(body))).size).toBe(16);
});

it('repeats calls through the one node that has only completed them', () => {
  expect(byNode(controlsOf(['aisbf-2', 'aisbf-3']))).toEqual({ 'aisbf-1': 16 });
});

it('skips a node after its first failure, and stops at the next completion', () => {
  expect(byNode(controlsOf(['aisbf-3'], { alsoFails: 'control 2' }))).toEqual({ 'aisbf-1': 2, 'aisbf-2': 2 });
});

it.each([
  ['nothing fails', [], 1],
  ['the provider fails through every node', ['aisbf-1', 'aisbf-2', 'aisbf-3'], 1],
  ['observeMs is 0', ['aisbf-3'], 0],
])('repeats no call if %s', (_, failing, observeMs) => {
  expect(controlsOf(failing, { observeMs })).toEqual([]);
});

it('is counted in the dry run', () => {
  const completions = (observeMs: number) =>
    planRun(checks, contextOf(healthy(), observing(observeMs)), undefined, () => undefined).worstCase.completions;
  expect(completions(1) - completions(0)).toBe(16);
});
