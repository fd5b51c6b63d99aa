import { disabledByHandRequest, globallyDisabledIn } from '../../engine/chat/disabled-providers.js';
import type { RunView } from '../../judge/run-view.js';

/** Returns the global providers that MySQL lists as disabled by hand. */
export function disabledInMysql({ ctx, seen }: RunView): readonly string[] {
  const outcome = seen.get(disabledByHandRequest(ctx)?.key ?? '')?.outcome;
  return outcome?.kind === 'answered' && outcome.answer.kind === 'sql' ? globallyDisabledIn(outcome.answer.rows) : [];
}
