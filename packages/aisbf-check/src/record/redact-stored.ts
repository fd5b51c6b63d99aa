import { isEqual, mapValues } from 'es-toolkit';
import { isJsonList } from '../model/json-value.js';
import { digest } from '../model/key.js';
import type { BracketRequest, ProbeRequest, ReadRequest, RedisRequest } from '../model/probe-request.js';
import { bracketKey } from '../model/series-key.js';
import type { Json, TestResult } from '../model/test-result.js';
import type { RunEvent } from './events.js';
import { titleOf } from './migrate-observation.js';
import type { Redactor } from './redact.js';
import { redactOutcome } from './redact-outcome.js';

/** The values that built-in checks have hashed into a probe's key to distinguish two reads of the same Redis key. */
const REDIS_READ_VARIANTS = [0, 'still-there'];

/**
 * A Redis key of the response cache contains the provider's endpoint, which may contain a password. The probe's own key is recomputed from
 * the redacted endpoint, as checks compute it. The old probe key must not stay, because its plain hash could confirm a guessed password.
 */
function redactRedisRequest(request: RedisRequest, redactor: Redactor): RedisRequest {
  if (!('key' in request.op)) return request;
  const op = { ...request.op, key: redactor.text(request.op.key) };
  if (op.key === request.op.key) return request;
  const variant = REDIS_READ_VARIANTS.find((nth) => request.key.endsWith(`#${digest([request.op, nth])}`)) ?? 0;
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

function redactRequest(request: ProbeRequest, redactor: Redactor): ProbeRequest {
  if (request.kind === 'redis') return redactRedisRequest(request, redactor);
  return request.kind === 'bracket' ? redactBracket(request, redactor) : request;
}

function redactJson(value: Json, redactor: Redactor): Json {
  if (typeof value === 'string') return redactor.text(value);
  if (isJsonList(value)) return value.map((item) => redactJson(item, redactor));
  return typeof value === 'object' && value !== null ? mapValues(value, (item) => redactJson(item, redactor)) : value;
}

const redactResult = (result: TestResult, redactor: Redactor): TestResult => ({
  ...result,
  reason: redactor.text(result.reason),
  evidence: result.evidence.map((key) => redactor.text(key)),
  data: mapValues(result.data, (value) => (value === undefined ? value : redactJson(value, redactor))),
});

/** Redacts an event that was read from a file: earlier versions recorded the secrets that nodes returned. What is redacted already stays as it is. */
export function redactStoredEvent(event: RunEvent, redactor: Redactor): RunEvent {
  switch (event.type) {
    case 'observed': {
      const { question, outcome } = event.observation;
      const redacted = { question: redactRequest(question, redactor), outcome: redactOutcome(outcome, redactor) };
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
