import { hostOf, minimumOf } from '../cluster-file/dns-names.js';
import { isFailedCase } from '../judge/result-queries.js';
import type { RunView } from '../judge/run-view.js';
import type { CaseId } from '../model/case-id.js';

/** The nodes that left or joined a DNS name during the run. */
export interface NodeChange {
  readonly host: string;
  readonly left: readonly string[];
  readonly joined: readonly string[];
  readonly hasEnoughNodes: boolean;
}

export const nodeChangesOf = ({ record, ctx }: RunView): readonly NodeChange[] =>
  (ctx.cluster.dns ?? []).flatMap((name) => {
    const { left = [], joined = [] } = record.ended?.dnsChanges?.find(({ id }) => id === name.id) ?? {};
    const hasEnoughNodes = (name.addresses?.length ?? 0) - left.length >= minimumOf(name);
    return left.length + joined.length === 0 ? [] : [{ host: hostOf(name.url), left, joined, hasEnoughNodes }];
  });

/**
 * A run in which nodes changed passes only if enough nodes remain, and all of them were tested. A failure has no finding if its only
 * suspect has left.
 */
export function blockingNodeChange(view: RunView, explained: ReadonlySet<CaseId>): NodeChange | undefined {
  const changes = nodeChangesOf(view);
  const hasUnexplainedFailure = view.cases.some((judged) => isFailedCase(judged) && !explained.has(judged.id));
  if (hasUnexplainedFailure) return changes[0];
  return changes.find(({ joined, hasEnoughNodes }) => joined.length > 0 || !hasEnoughNodes);
}
