import { describe, expect, it } from 'vitest';
import { unanswered } from '../../../../testing/checks/outcomes.js';
import { type Edit, instead } from '../../../../testing/stored/edits.js';
import { healthy } from '../../../../testing/stored/records.js';
import { rerun } from '../../../../testing/stored/rerun.js';
import type { Allowance } from '../../../model/effect.js';
import { nodeHealth } from '../../verify/node-health/check.js';

/** Replaces the recorded times: a probe with a pause is sent that long after the previous one to its node, all others at `startMs`. */
function paced(takes: (node: string | undefined, atMs: number) => number = () => 5, startMs = 0): Edit {
  const ends = new Map<string | undefined, number>();
  return ({ question }) => {
    const { node } = question.factors;
    const pauseMs = question.kind === 'http' ? question.pauseMs : undefined;
    const atMs = (ends.get(node) ?? startMs) + (pauseMs ?? 0);
    const durationMs = takes(node, atMs);
    if (pauseMs !== undefined) ends.set(node, atMs + durationMs);
    return { atMs, durationMs };
  };
}

/** Returns the `steady` results of aisbf-1 and aisbf-3. */
function steadyOf(observeMs: number, allow: readonly Allowance[], edits: readonly Edit[]) {
  const limits = { ...healthy().started.cluster.limits, observeMs };
  const { results } = rerun({ checks: [nodeHealth], cluster: { limits, allow }, edits });
  return ['aisbf-1', 'aisbf-3'].map((node) => results.get(`node-health/${node}/-/-/-/steady`));
}

describe('a node that is down in the third and fourth second', () => {
  const outage = instead(({ factors }, { atMs }) => factors.node === 'aisbf-3' && atMs >= 2000 && atMs < 4000, unanswered('refused'));

  it('is detected by a run that observes it for 5 s', () => {
    expect(steadyOf(5000, ['spends'], [paced(), outage])).toMatchObject([
      { status: 'pass' },
      { status: 'fail', data: { pattern: 'outages', isBack: true } },
    ]);
  });

  it.each([
    ['ends before that', 1000, ['spends']],
    ['may only read and is therefore not extended', 5000, []],
  ] as const)('is not seen by a run that %s', (_, observeMs, allow) => {
    expect(steadyOf(observeMs, allow, [paced(), outage])).toMatchObject([{ status: 'pass' }, { status: 'pass' }]);
  });
});

describe('pausing for 1.5 s every 4 s', () => {
  const pauseAt = (atMs: number): number => Math.max(5, 1500 - ((atMs + 2000) % 4000));

  it('fails a node that is the only one to pause', () => {
    const alone = paced((node, atMs) => (node === 'aisbf-3' ? pauseAt(atMs) : 5));
    expect(steadyOf(10_000, ['spends'], [alone])).toMatchObject([{ status: 'pass' }, { status: 'fail', code: 'pauses' }]);
  });

  it('fails that node even if the other checks used up the observation period and met no pause', () => {
    const afterPeriod = paced((node, atMs) => (node === 'aisbf-3' ? pauseAt(atMs) : 5), 12_000);
    expect(steadyOf(10_000, ['spends'], [afterPeriod])).toMatchObject([{ status: 'pass' }, { status: 'fail', code: 'pauses' }]);
  });

  it('fails no node if all of them pause', () => {
    const { results } = rerun({ checks: [nodeHealth], edits: [paced((_, atMs) => pauseAt(atMs))] });
    expect([...results.values()].filter(({ status }) => status !== 'pass')).toEqual([]);
  });
});
