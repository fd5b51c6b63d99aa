import { globLiteral } from '../../engine/probes/redis.js';
import type { ErrorClass, Outcome } from '../../model/observation.js';
import type { ReadRequest, RedisRequest, SqlRequest } from '../../model/probe-request.js';
import { skipIfEffectForbidden, withheldOutcome } from '../scheduler/permissions.js';
import { skipIfBudgetUsedUp } from '../scheduler/wait-budget.js';
import type { Session } from '../session.js';
import { withSecretsInStatement } from './step-secrets.js';

/** These errors mean that the store is down for every client, not only for this account. */
const STORE_DOWN: ReadonlySet<ErrorClass> = new Set<ErrorClass>(['store-refused', 'store-timeout']);

/** Sends one SQL statement. Unlike {@link readStore}, it may use the account that can write, so the caller must clean up. */
export async function runStatement(session: Session, request: SqlRequest): Promise<Outcome> {
  const forbidden = skipIfEffectForbidden(request, session.cluster.allow);
  if (forbidden) return forbidden;
  const sentMs = session.now();
  const outcome = await session.mysql.send(withSecretsInStatement(request, session.redactor));
  session.ledgers.record(request, outcome, sentMs);
  return outcome;
}

/** Checks see only redacted values, so a cache key that they build may contain a redaction marker. This puts the real value back. */
function withSecretsRestored({ redactor }: Session, request: RedisRequest): RedisRequest {
  const { op } = request;
  if (op.name === 'scan' && request.step !== undefined) {
    const pattern = op.pattern.replace(/\\\[redacted:\w+\\\]/g, (marker) => globLiteral(redactor.restore(marker.replaceAll('\\', ''))));
    return { ...request, op: { ...op, pattern } };
  }
  return 'key' in op ? { ...request, op: { ...op, key: redactor.restore(op.key) } } : request;
}

export async function readInSequence(session: Session, request: ReadRequest): Promise<Outcome> {
  if (request.kind !== 'redis') return runStatement(session, request);
  const sentMs = session.now();
  const outcome = await session.redis.send(withSecretsRestored(session, request));
  session.ledgers.record(request, outcome, sentMs);
  if (outcome.kind === 'answered') session.ledgers.redisFailure = undefined;
  else if (outcome.kind === 'unanswered' && STORE_DOWN.has(outcome.class)) session.ledgers.redisFailure = outcome;
  return outcome;
}

/** Reads MySQL or Redis outside a sequence. The account that can write is refused here, because only sequences clean up their rows. */
export async function readStore(session: Session, request: ReadRequest): Promise<Outcome> {
  if (request.kind === 'sql' && request.account === 'write') {
    return withheldOutcome('need-missing', 'mysql.writeUrl is used only by probes that insert test rows and remove them again');
  }
  const skipped = skipIfBudgetUsedUp(session.ledgers, request);
  if (skipped !== undefined) return skipped;
  const { active } = session.ledgers.of(request);
  const read = { request, sentMs: session.now() };
  active.add(read);
  return readInSequence(session, request).finally(() => active.delete(read));
}
