import { globLiteral, redisRequest } from '../../engine/probes/redis.js';
import { sqlRequest } from '../../engine/probes/sql.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { ReadRequest } from '../../model/probe-request.js';
import type { Action } from '../../model/spec.js';
import type { StepSource } from '../../model/step-options.js';
import type { StepCall } from '../step-call.js';
import { fillText } from '../variables.js';
import { bindStatement, statementForKey } from './bind-statement.js';

export type StoreAction = Extract<Action, { kind: 'sql' | 'redis' }>;

export const isStoreAction = (action: Action): action is StoreAction => action.kind === 'sql' || action.kind === 'redis';

export function buildReadRequest(action: StoreAction, { spec, variables, id }: StepSource): ReadRequest {
  // Stored records rest on the key of an item's query.
  if (action.kind === 'sql' && spec.itemId !== undefined) {
    const bound = bindStatement(action.statement, variables);
    return sqlRequest({ title: `rows of ${spec.itemId}`, ...bound, asks: { ...bound, sql: action.statement } });
  }
  if (action.kind === 'sql')
    return sqlRequest({
      title: `of the spec ${spec.name}`,
      ...bindStatement(action.statement, variables),
      asks: statementForKey(action.statement, variables),
      nth: id,
    });
  if (action.command === 'ttl') return redisRequest({ name: 'ttl', key: fillText(action.key, variables) }, id);
  // `globLiteral` escapes the values, so that they do not act as wildcards.
  return redisRequest({ name: 'scan', pattern: fillText(action.key, variables, globLiteral) }, id);
}

/** The runner sends SQL in a read-only transaction. */
export function storeRequest(action: StoreAction, call: StepCall): ReadRequest {
  const { options, pauseMs } = call;
  return { ...buildReadRequest(action, call), step: options, ...omitUndefined({ pauseMs }) };
}
