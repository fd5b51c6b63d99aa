import { answerLimitOf, hostOf } from '../cluster-file/dns-names.js';
import type { RunView } from '../judge/run-view.js';
import { type NodeChange, nodeChangesOf } from '../verdict/node-changes.js';
import { type Inconclusive, RERUN_AFTER_ROLLOUT } from './inconclusive.js';

function changeText({ host, left, joined }: NodeChange): string {
  const parts = [
    ...(left.length === 0 ? [] : [`${left.join(', ')} left`]),
    ...(joined.length === 0 ? [] : [`${joined.join(', ')} joined and ${joined.length === 1 ? 'was' : 'were'} not tested`]),
  ];
  return `the nodes of ${host} changed during the run: ${parts.join('; ')}`;
}

/** With `count`, a finding names the limit instead. */
const remarksOnLimits = ({ ctx }: RunView): readonly string[] =>
  (ctx.cluster.dns ?? []).flatMap((name) => {
    const limit = name.count === undefined ? answerLimitOf(name) : undefined;
    return limit === undefined ? [] : `${hostOf(name.url)} may have more nodes, so declare its count: ${limit}`;
  });

export const remarksOnDnsChanges = (view: RunView): readonly string[] => [...nodeChangesOf(view).map(changeText), ...remarksOnLimits(view)];

/** The key `nodes` stands in for a check id. */
export const inconclusiveDnsChange = (change: NodeChange | undefined): readonly Inconclusive[] =>
  change === undefined ? [] : [{ check: 'nodes', testCases: 0, reason: changeText(change), hint: RERUN_AFTER_ROLLOUT }];
