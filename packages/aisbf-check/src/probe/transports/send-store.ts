import type { ErrorClass, Outcome } from '../../model/observation.js';
import type { ReadRequest, RedisRequest, SqlRequest } from '../../model/probe-request.js';
import { forbiddenEffect, withheld } from '../scheduler/permissions.js';
import type { Session } from '../session.js';
import { withSecretsInStatement } from './step-secrets.js';

/** It is not there, whoever asks. */
const GONE: ReadonlySet<ErrorClass> = new Set<ErrorClass>(['store-refused', 'store-timeout']);

/** One statement of a bracket, also by the account that can write: it puts rows, looks at them and takes them away. */
export async function runStatement(session: Session, request: SqlRequest): Promise<Outcome> {
  const forbidden = forbiddenEffect(request, session.cluster.allow);
  return forbidden ?? noted(session, request, await session.mysql.send(withSecretsInStatement(request, session.redactor)));
}

/** A store that responds later was slow, or this machine was. */
function noted({ patience }: Session, { kind }: ReadRequest, outcome: Outcome): Outcome {
  if (outcome.kind === 'answered') patience.silentStores.delete(kind);
  else if (outcome.kind === 'unanswered' && outcome.class === 'store-timeout') patience.silentStores.add(kind);
  return outcome;
}

/** Checks build keys of the response cache from a provider's redacted endpoint, but Redis has them under the real one. */
function withSecretsRestored({ redactor }: Session, request: RedisRequest): RedisRequest {
  const { op } = request;
  return 'key' in op ? { ...request, op: { ...op, key: redactor.restore(op.key) } } : request;
}

/** One read of a bracket. */
export async function readWithin(session: Session, request: ReadRequest): Promise<Outcome> {
  if (request.kind !== 'redis') return runStatement(session, request);
  const outcome = noted(session, request, await session.redis.send(withSecretsRestored(session, request)));
  if (outcome.kind === 'answered') session.harm.cacheGone = undefined;
  else if (outcome.kind === 'unanswered' && GONE.has(outcome.class)) session.harm.cacheGone = outcome;
  return outcome;
}

/** One read by itself. The account that can write is for brackets, which take away again what they put there. */
export async function readStore(session: Session, request: ReadRequest): Promise<Outcome> {
  if (request.kind === 'sql' && request.account === 'write') {
    return withheld('need-missing', 'mysql.writeUrl is used by brackets only, to put rows and take them away');
  }
  return session.inFlight.reading(request, readWithin(session, request));
}
