import { answerLimitOf, hostOf, minimumOf } from '../cluster-file/dns-names.js';
import type { RunView } from '../judge/run-view.js';
import type { CaseId } from '../model/case-id.js';
import { type Inconclusive, RERUN_AFTER_ROLLOUT } from './inconclusive.js';

function changedNames({ record, ctx }: RunView) {
  return (ctx.cluster.dns ?? []).flatMap((name) => {
    const { left = [], joined = [] } = record.ended?.dnsChanges?.find(({ id }) => id === name.id) ?? {};
    const parts = [
      ...(left.length === 0 ? [] : [`${left.join(', ')} left`]),
      ...(joined.length === 0 ? [] : [`${joined.join(', ')} joined and ${joined.length === 1 ? 'was' : 'were'} not tested`]),
    ];
    const remaining = (name.addresses?.length ?? 0) - left.length;
    const isCovered = joined.length === 0 && remaining >= minimumOf(name);
    return parts.length === 0 ? [] : [{ isCovered, text: `the nodes of ${hostOf(name.url)} changed during the run: ${parts.join('; ')}` }];
  });
}

/** With `count`, a finding names the limit instead. */
const remarksOnLimits = ({ ctx }: RunView): readonly string[] =>
  (ctx.cluster.dns ?? []).flatMap((name) => {
    const limit = name.count === undefined ? answerLimitOf(name) : undefined;
    return limit === undefined ? [] : `${hostOf(name.url)} may have more nodes, so declare its count: ${limit}`;
  });

export const remarksOnDnsChanges = (view: RunView): readonly string[] => [
  ...changedNames(view).map(({ text }) => text),
  ...remarksOnLimits(view),
];

/**
 * A run in which nodes changed passes only if enough nodes remain, and all of them were tested. A failure has no finding if its only
 * suspect has left. The key `nodes` stands in for a check id.
 */
export function inconclusiveDnsChanges(view: RunView, explained: ReadonlySet<CaseId>): readonly Inconclusive[] {
  const hasUnexplainedFailure = (): boolean => view.cells.some(({ id, verdict }) => verdict.status === 'fail' && !explained.has(id));
  const change = changedNames(view).find(({ isCovered }) => !isCovered || hasUnexplainedFailure());
  return change === undefined ? [] : [{ check: 'nodes', testCases: 0, reason: change.text, hint: RERUN_AFTER_ROLLOUT }];
}
