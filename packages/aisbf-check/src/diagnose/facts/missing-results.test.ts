import { describe, expect, it } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { httpRequest, observed } from '../../../testing/report/a-view.js';
import { diagnosed } from '../../../testing/stored/diagnosed.js';
import { inconclusive, skipped, withCluster } from '../../../testing/stored/given-results.js';
import { stored } from '../../../testing/stored/records.js';
import { type Given, withResults } from '../../../testing/stored/with-results.js';
import { seenOf } from '../../judge/judge.js';
import type { Observation, Outcome, WithheldBecause } from '../../model/observation.js';
import type { Destination } from '../../model/probe-request.js';
import { diagnoseFully } from '../diagnose.js';
import { settle } from '../policy/settle.js';

const now = new Date('2026-05-05T12:00:00Z');
const [down, other] = ['guwebalo', 'lokiguha'];
const balancer: Destination = { kind: 'balancer' };
const node = (id: string): Destination => ({ kind: 'node', id });

/** Test cases without a result, and the probe that they rest on. */
type Missing = Given & { readonly seen?: Observation };

function restingOn(given: Given, to: Destination, outcome: Outcome): Missing {
  const request = httpRequest('', { key: 'its probe', to, factors: {}, bearer: { kind: 'none' }, path: '/' });
  return { ...given, evidence: [request.key], seen: { ...observed(request), outcome } };
}

const lost = (given: Given, to: Destination, status: number, servedBy?: string): Missing =>
  restingOn(
    given,
    to,
    answered(
      status,
      status === 200 ? { message: 'AISBF' } : '<h1>Bad Gateway</h1>',
      servedBy === undefined ? {} : { servedBy: { raw: servedBy, node: servedBy } },
    ),
  );

const withheld = (given: Given, because: WithheldBecause): Missing => restingOn(given, balancer, { kind: 'withheld', because, detail: '' });

const twice = inconclusive({ check: 'duplicate-chats' }, 'inconclusive', { because: 'no-completion' });
const models = (id: string) => inconclusive({ check: 'node-models', node: id }, 'inconclusive', { because: 'no-node-answered' });

/** The exit code where one node is down, which is waived, and these test cases have no result. */
function codeWith(...missing: readonly Missing[]): number {
  const waivers = [{ finding: 'node-unreachable', culprits: [down], reason: 'r', expires: '2026-06-01' }];
  const whole = withCluster(diagnosed(stored('node-down@aisbf-2')).view, { waivers });
  const view = withResults(
    { ...whole, seen: seenOf([...whole.seen.all(), ...missing.flatMap(({ seen }) => seen ?? [])]) },
    missing.map(({ seen: _, ...given }) => given),
  );
  for (const { where } of missing) expect(view.cells.some(({ cell }) => where(cell))).toBe(true);
  const { findings, explained } = diagnoseFully(view, now);
  expect(findings.map(({ id }) => id)).toEqual(['node-unreachable']);
  // Without the checks themselves, each that has test cases is required.
  return settle({ view, findings, explained, checks: [] }).exitCode;
}

/** A route whose chat through the balancer got the gateway's error. */
const failedRoute =
  diagnosed(stored('node-down@aisbf-2')).view.cells.find(
    ({ cell, verdict }) => cell.check === 'route-matrix' && verdict.code === 'gateway-error',
  )?.cell.route ?? '';

describe('beside a waived finding, a test case without a result', () => {
  it('alone: passes', () => expect(codeWith()).toBe(0));

  it.each<[string, Missing]>([
    ['was lost at the suspect', lost(models(down), node(down), 502)],
    ['was lost through the balancer, which may have chosen the suspect', lost(twice, balancer, 502)],
    ['was lost through the balancer, which chose the suspect', lost(twice, balancer, 502, down)],
    [
      'was held back because a chat through the balancer had failed',
      skipped({ check: 'route-matrix', node: other, route: failedRoute }, 'withheld', { because: 'would-trip-cooldown' }),
    ],
    [
      'had nobody left to compare with',
      inconclusive({ check: 'same-version', node: other }, 'inconclusive', { because: 'nobody-to-compare-with' }),
    ],
    [
      'was taken back, for this machine was busy',
      lost(inconclusive({ check: 'node-models', node: down }, 'observer-failed', { because: 'busy' }), node(down), 502),
    ],
  ])('%s: passes', (_, missing) => expect(codeWith(missing)).toBe(0));

  it.each<[string, Missing]>([
    ['was lost at another node', lost(models(other), node(other), 502)],
    ['was lost through the balancer, which chose another node', lost(twice, balancer, 502, other)],
    ['got its response, and tells nothing', lost(models(other), node(other), 200)],
    ['was left out for the budget', withheld(twice, 'budget')],
    ['was left out when the run was interrupted', withheld(twice, 'interrupted')],
    ['has a check that cannot judge', inconclusive({ check: 'same-version', node: other }, 'inconclusive')],
    ['was lost by this machine', inconclusive({ check: 'node-models', node: other }, 'observer-failed')],
  ])('%s: is inconclusive', (_, missing) => expect(codeWith(missing)).toBe(2));
});
