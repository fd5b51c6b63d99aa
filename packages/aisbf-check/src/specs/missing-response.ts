import { DEFAULT_CHAT_TIMEOUT_MS, SPEC_KEY, type Timeout } from '../cluster-file/timeouts.js';
import type { CheckContext } from '../engine/check.js';
import { exceededTimeout } from '../engine/probes/exceeded-timeout.js';
import { failureText } from '../model/failure-text.js';
import { isTimeout } from '../model/lost-connection.js';
import type { Observation } from '../model/observation.js';
import type { SpecStep } from '../model/spec.js';
import { type Mismatch, mismatch } from './expect/mismatch.js';
import { timeLimitsOf } from './step-timeout.js';

/** Names the key that set a time-out. A step without `timeoutMs` has a default, or one that follows from its latency limit. */
export function describeTimeout({ ms, key }: Timeout, step: SpecStep): string {
  if (key !== SPEC_KEY || step.timeoutMs !== undefined) return `${key}: ${ms}`;
  const origin = ms !== DEFAULT_CHAT_TIMEOUT_MS && timeLimitsOf(step).length > 0 ? 'the latency limit and a margin' : 'the default';
  return `${origin}: ${ms} ms; if your application waits longer, add timeoutMs`;
}

/** Words a step that got no whole response. */
export function missingResponse(ctx: CheckContext, step: SpecStep, observation: Observation): Mismatch {
  const { question, outcome } = observation;
  if (outcome.kind !== 'unanswered' || question.kind !== 'http') return mismatch('a response', 'none');
  const timeout = isTimeout(outcome.class) ? exceededTimeout(ctx, observation) : undefined;
  if (timeout === undefined) return mismatch('a response', `none (${failureText(outcome.class)})`);
  const limit = describeTimeout(timeout, step);
  const { tokens = 0, wasStreaming } = outcome.partial ?? {};
  if (wasStreaming)
    return mismatch(
      'the stream to end',
      `one that was still running at the time limit (${limit}), after about ${tokens} tokens; the application can cap its length with max_tokens`,
    );
  return tokens > 0
    ? mismatch('a whole response', `one that stalled after about ${tokens} tokens (${limit})`)
    : mismatch('a response', `none in time (${limit})`);
}
