import type { CheckContext } from '../../../engine/check.js';
import { convergenceWindowMs, whyChangesAreForbidden } from '../../../engine/convergence.js';
import { type Judging, observe } from '../../../engine/judging.js';
import { polledChangesOf } from '../../../engine/outcomes.js';
import { pass } from '../../../engine/results.js';
import { maxPollsWithin } from '../../../engine/retries.js';
import { type DatabaseResult, decidedBy } from './kind.js';
import { type ChangeName, changeNames, changeTokenAndPollNodes } from './token-lifecycle.js';

/**
 * Gives a second chance to a node that did not know a newly inserted token at once, because it may read from a replica. Another token is
 * inserted, and the nodes are polled for `convergence.withinSeconds`. Returns a pass if this node learns of it, otherwise undefined.
 *
 * @example With a limit of 5 s, `aisbf-3` first knows the token 810 ms after the INSERT. It passes with `shownMs: 810`.
 */
export function* proveByLateRow(ctx: CheckContext, node: string): Judging<DatabaseResult | undefined> {
  const pollingProbe = yield* changeTokenAndPollNodes(ctx, tokenChanges(ctx));
  if (pollingProbe === undefined) return undefined;
  // The probe has already run, so this returns its recorded outcome.
  const { outcome } = yield* observe(pollingProbe);
  const insert = polledChangesOf(outcome)?.find(({ name }) => name === 'added');
  const pollsOfNode = insert?.watched.find((polls) => polls.node === node);
  // `shown` is the first poll at which the node knew the token. Its response came `cameMs` after the INSERT.
  const shownMs = pollsOfNode?.shown?.cameMs;
  if (shownMs === undefined) return undefined;
  const reason = `${node} sees a new row in the declared database after ${(shownMs / 1000).toFixed(1)} s`;
  // Any token that the run inserts is a canary row, so this counts as the same proof as the first try.
  return pass(reason, [pollingProbe.key], { ...decidedBy('canary-row'), shownMs });
}

/**
 * Returns the changes to make to the token. This proof only needs the token to be added. But where the check `revocation` may run, that
 * check also disables, enables and deletes the token. Requesting the same changes lets both checks share one probe.
 */
function tokenChanges(ctx: CheckContext): readonly ChangeName[] {
  // By default, `revocation` is forbidden in production.
  const mayRevocationRun = whyChangesAreForbidden(ctx) === undefined;
  return mayRevocationRun ? changeNames : ['added'];
}

export const maxLateRowRequests = (ctx: CheckContext): number => tokenChanges(ctx).length * maxPollsWithin(convergenceWindowMs(ctx));
