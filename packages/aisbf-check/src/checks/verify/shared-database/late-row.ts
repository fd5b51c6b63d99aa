import type { CheckContext } from '../../../engine/check.js';
import { convergenceWindowMs, whyChangesAreForbidden } from '../../../engine/convergence.js';
import { type Judging, observe } from '../../../engine/judging.js';
import { pass } from '../../../engine/results.js';
import { maxPollsWithin } from '../../../engine/retries.js';
import type { TestResult } from '../../../model/test-result.js';
import type { SharedDatabaseKind } from './kind.js';
import { type ChangeName, changeNames, changeTokenAndPollNodes } from './token-lifecycle.js';

/**
 * Returns the changes to make to a test token. This test only needs the token to be added. But if the check `revocation` may run, it makes
 * all changes anyway. Requesting the same changes lets both checks share one probe.
 */
const changesFor = (ctx: CheckContext): readonly ChangeName[] => (whyChangesAreForbidden(ctx) === undefined ? changeNames : ['added']);

export const maxLateRowRequests = (ctx: CheckContext): number => changesFor(ctx).length * maxPollsWithin(convergenceWindowMs(ctx));

/**
 * Gives a second chance to a node that did not know a new row at once, because it may read from a replica. Returns a pass if the node knows
 * a new token within the declared time, otherwise undefined.
 */
export function* proveByLateRow(ctx: CheckContext, node: string): Judging<TestResult<SharedDatabaseKind> | undefined> {
  const pollingProbe = yield* changeTokenAndPollNodes(ctx, changesFor(ctx));
  if (pollingProbe === undefined) return undefined;
  const { outcome } = yield* observe(pollingProbe);
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'convergence') return undefined;
  const added = outcome.answer.changes.find(({ name }) => name === 'added');
  const nodePolling = added?.watched.find((polling) => polling.node === node);
  const shownMs = nodePolling?.shown?.cameMs;
  if (shownMs === undefined) return undefined;
  const reason = `${node} knows a new row of the declared database after ${(shownMs / 1000).toFixed(1)} s`;
  return pass(reason, [pollingProbe.key], { rung: 'mutates', shownMs });
}
