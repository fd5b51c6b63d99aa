import { exchangeOf } from '../../contracts/exchange.js';
import { quotedStatusIn } from '../../contracts/quoted-status.js';
import type { Observation } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../check.js';
import { type Judging, observe } from '../judging.js';
import { controlChatOf } from './controls.js';

/** With these statuses, a provider rejects one request or one model. After any other error, a control chat may fail too. */
const REJECTIONS = [400, 402, 403, 404, 413, 422];

const variantAfter = (key: string): string => `reset after ${key}`;

/**
 * A rejected direct chat leaves the node's count at 2, so the next rejection of an application's chat would start a cooldown.
 * Returns the control chat that clears the count after such a test of a member. It reads only responses that the run already has.
 */
export function* resetAfterRejection(ctx: CheckContext, request: HttpRequest): Judging<HttpRequest | undefined> {
  const { chat, factors, to, key } = request;
  if (chat?.controlModel === undefined || factors.provider === undefined) return undefined;
  const { author, meaning } = exchangeOf(request, yield* observe(request)).reading;
  if (author !== 'provider' || !REJECTIONS.includes(quotedStatusIn(meaning.detail))) return undefined;
  const [reset] = yield* controlChatOf(ctx, to, { provider: factors.provider, model: chat.controlModel }, variantAfter(key));
  return reset;
}

/** True for the rejected test of a member whose count a control chat has cleared. */
export function wasReset({ question }: Pick<Observation, 'question'>, observations: Iterable<Observation>): boolean {
  if (question.kind !== 'http' || question.testsMember !== true) return false;
  const variant = variantAfter(question.key);
  const reset = [...observations].find((other) => other.question.kind === 'http' && other.question.chat?.variant === variant);
  return reset !== undefined && exchangeOf(reset.question, reset).reading.meaning.code === 'completed';
}
