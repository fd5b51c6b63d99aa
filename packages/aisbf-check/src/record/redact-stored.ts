import { isEqual, mapValues } from 'es-toolkit';
import { z } from 'zod';
import { mapScalars } from '../model/json-value.js';
import { digest } from '../model/key.js';
import type { BracketRequest, HttpRequest, ProbeRequest, ReadRequest, RedisRequest } from '../model/probe-request.js';
import { bracketKey } from '../model/series-key.js';
import type { TestResult } from '../model/test-result.js';
import type { RunEvent } from './events.js';
import { titleOf } from './migrate-observation.js';
import type { Redactor } from './redact.js';
import { redactOutcome } from './redact-outcome.js';
import type { RequestSecrets } from './secrets/request-secrets.js';
import { secrecyOf } from './secrets/secret-names.js';

/**
 * Two kinds of key occur here: a Redis key (`request.op.key`), and a probe key (`request.key`), which identifies a request in the record
 * and has the form `TITLE #HASH`.
 */

const DEFAULT_VARIANT = 0;
/** The hash of a probe key includes a variant, which distinguishes 2 reads of the same Redis key. Built-in checks have used these variants. */
const REDIS_READ_VARIANTS = [DEFAULT_VARIANT, 'still-there'];

/**
 * A Redis key of the response cache contains the provider's endpoint, which may contain a password. This redacts the Redis key, and
 * recomputes the probe key from it, as checks do. The old probe key must not stay, because its hash could confirm a guessed password.
 */
function redactRedisRequest(request: RedisRequest, redactor: Redactor): RedisRequest {
  if (!('key' in request.op)) return request;
  const op = { ...request.op, key: redactor.text(request.op.key) };
  if (op.key === request.op.key) return request;
  const wasHashedWith = (candidate: number | string): boolean => request.key.endsWith(`#${digest([request.op, candidate])}`);
  const variant = REDIS_READ_VARIANTS.find(wasHashedWith) ?? DEFAULT_VARIANT;
  return { ...request, op, key: `Redis ${op.name} ${op.key} #${digest([op, variant])}` };
}

function redactBracket(request: BracketRequest, redactor: Redactor): BracketRequest {
  const redactRead = (read: ReadRequest): ReadRequest => (read.kind === 'redis' ? redactRedisRequest(read, redactor) : read);
  const redacted = {
    ...request,
    before: request.before.map(redactRead),
    after: request.after.map((step) => ({ ...step, read: redactRead(step.read) })),
    ...(request.meanwhile && { meanwhile: request.meanwhile.map((step) => ({ ...step, read: redactRead(step.read) })) }),
  };
  return isEqual(redacted, request) ? request : { ...redacted, key: bracketKey(titleOf(request.key), redacted) };
}

function redactRequestOfSpec(request: HttpRequest, secrets: RequestSecrets): HttpRequest {
  const { body, headers, form, rawBody } = request;
  return {
    ...request,
    ...(body !== undefined && { body: secrets.json(z.json().parse(body)) }),
    ...(headers && { headers: secrets.headers(headers) }),
    ...(form && { form: mapValues(form, (value, name) => (typeof value === 'string' ? secrets.text(value, secrecyOf(name)) : value)) }),
    ...(rawBody && { rawBody: rawBody.map((part) => (typeof part === 'string' ? secrets.text(part) : part)) }),
  };
}

function redactRequest(request: ProbeRequest, redactor: Redactor, secrets: RequestSecrets): ProbeRequest {
  if (request.kind === 'http' && request.step !== undefined && !secrets.isEmpty) return redactRequestOfSpec(request, secrets);
  if (request.kind === 'redis') return redactRedisRequest(request, redactor);
  return request.kind === 'bracket' ? redactBracket(request, redactor) : request;
}

export const redactResult = (result: TestResult, redactor: Pick<Redactor, 'text'>): TestResult => ({
  ...result,
  reason: redactor.text(result.reason),
  evidence: result.evidence.map((probeKey) => redactor.text(probeKey)),
  data: mapValues(result.data, (value) =>
    value === undefined ? value : mapScalars(value, (scalar) => (typeof scalar === 'string' ? redactor.text(scalar) : scalar)),
  ),
});

/** Redacts an event that was read from a file, because earlier versions recorded secrets. Redacting twice is harmless. */
export function redactStoredEvent(event: RunEvent, redactor: Redactor, secretsOfSpecs: RequestSecrets): RunEvent {
  switch (event.type) {
    case 'observed': {
      const { question, outcome } = event.observation;
      const redacted = { question: redactRequest(question, redactor, secretsOfSpecs), outcome: redactOutcome(outcome, redactor) };
      return { ...event, observation: { ...event.observation, ...redacted } };
    }
    case 'judged':
      return { ...event, verdict: redactResult(event.verdict, redactor) };
    case 'run-ended':
      return event.problems === undefined ? event : { ...event, problems: event.problems.map((problem) => redactor.text(problem)) };
    default:
      return event;
  }
}
