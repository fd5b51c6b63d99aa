import { disabledByHandRequest, globallyDisabledIn } from '../../engine/chat/disabled-providers.js';
import type { RunView } from '../../judge/run-view.js';

/**
 * Returns the providers that an operator has disabled for all users, from the SQL query that the run recorded. The list is also empty if
 * that is unknown: the cluster file declares no MySQL, or the query was not sent or failed.
 *
 * @example
 * The table `provider_manual_disabled` has a row for beta that belongs to no user. The result is `['beta']`.
 */
export function disabledInMysql({ ctx, responses: observations }: RunView): readonly string[] {
  const query = disabledByHandRequest(ctx);
  if (query === undefined) return [];
  const outcome = observations.get(query.key)?.outcome;
  if (outcome?.kind !== 'answered' || outcome.answer.kind !== 'sql') return [];
  return globallyDisabledIn(outcome.answer.rows);
}
