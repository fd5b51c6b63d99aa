import { isPlainObject } from 'es-toolkit';
import { httpExchanges } from '../../../contracts/exchange.js';
import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observe, type Responses } from '../../../engine/judging.js';
import { identityOf } from '../../../engine/nodes.js';
import { bracketRequest } from '../../../engine/probes/bracket.js';
import { chatRequest } from '../../../engine/probes/chat.js';
import { sqlRequest } from '../../../engine/probes/sql.js';
import { fail } from '../../../engine/results.js';
import type { TestResult } from '../../../model/test-result.js';
import { chatsIfAllAreSlow } from '../../../patterns/standstills.js';
import type { DatabaseStateKind } from '../../verify/database-state/kind.js';

/** A slow write during one chat may be chance. */
export const SLOW_WRITE_CHATS = 2;

/** `SET` is how the body of a trigger appears. The text of a statement is not selected, because it may hold a secret. */
const SLOW_WRITES = `SELECT time AS seconds FROM information_schema.processlist
WHERE db = DATABASE() AND time BETWEEN 1 AND ? AND info REGEXP '^[[:space:]]*(INSERT|UPDATE|REPLACE|COMMIT|SET)' LIMIT 1`;

/** If every chat is slow, this watches MySQL's process list during further chats. Only that tells a slow write from slow models. */
export function* judgeSlowWrites(ctx: CheckContext, responses: Responses): Judging<TestResult<DatabaseStateKind> | undefined> {
  const [quickest] = chatsIfAllAreSlow(httpExchanges(responses.all()));
  if (quickest === undefined) return undefined;
  const { to, factors, body } = quickest.request;
  const identity = identityOf(ctx.cluster, factors.identity ?? '');
  const model = isPlainObject(body) ? ctx.contract.parseModel(String(body['model'])) : undefined;
  if (identity === undefined || model === undefined) return undefined;
  const read = sqlRequest({
    title: 'slow writes',
    sql: SLOW_WRITES,
    // A statement that is older than a whole chat belongs to some other job.
    params: [Math.floor(quickest.tookMs / 1000)],
    // Without the privilege PROCESS, an account sees only its own sessions.
    account: ctx.cluster.mysql?.nodesAccount === undefined ? 'read' : 'nodes',
  });
  const evidence: string[] = [];
  for (let count = 1; count <= SLOW_WRITE_CHATS; count++) {
    const chat = chatRequest(ctx, { to, identity, model, providers: factors.candidates, nth: `slow write ${count}` });
    if (chat === undefined) return undefined;
    const meanwhile = [{ read, until: { kind: 'key-exists' } }] as const;
    const bracket = bracketRequest({ title: 'slow writes during a chat', effect: 'spends', stimuli: [chat], meanwhile });
    const { outcome } = yield* observe({ ...bracket, isOptional: true });
    if (outcome.kind !== 'answered' || outcome.answer.kind !== 'bracket' || outcome.answer.meanwhile?.[0]?.satisfied !== true)
      return undefined;
    evidence.push(bracket.key);
  }
  const reason = `every chat took ${quickest.tookMs} ms or more; during ${SLOW_WRITE_CHATS} of ${SLOW_WRITE_CHATS} further chats, MySQL's process list showed a write that had run for a second`;
  return fail('slow-writes', reason, evidence);
}
