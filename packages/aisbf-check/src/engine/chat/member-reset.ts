import { exchangeOf } from '../../contracts/exchange.js';
import { rejectsRequest } from '../../contracts/failure-counts.js';
import type { Observation } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../check.js';
import { type Judging, observe } from '../judging.js';
import { controlChatOf, resetVariant } from './controls.js';

/**
 * A rejected direct chat leaves the node's count at 2, so the next rejection of an application's chat would start a cooldown.
 * Returns the control chat that clears the count after such a test of a member. It reads only responses that the run already has.
 */
export function* resetAfterRejection(ctx: CheckContext, request: HttpRequest): Judging<HttpRequest | undefined> {
  const { chat, factors, to, key } = request;
  if (chat?.controlModel === undefined || factors.provider === undefined) return undefined;
  const { meaning } = exchangeOf(request, yield* observe(request)).reading;
  if (meaning.code === 'completed' || !rejectsRequest(meaning.detail)) return undefined;
  const [reset] = yield* controlChatOf(ctx, to, { provider: factors.provider, model: chat.controlModel }, resetVariant(key));
  return reset;
}

/** True for a rejected direct chat whose count a control chat has cleared. */
export function wasReset({ question }: Pick<Observation, 'question'>, observations: Iterable<Observation>): boolean {
  if (question.kind !== 'http' || question.chat?.kind !== 'direct') return false;
  const variant = resetVariant(question.key);
  const reset = [...observations].find((other) => other.question.kind === 'http' && other.question.chat?.variant === variant);
  return reset !== undefined && exchangeOf(reset.question, reset).reading.meaning.code === 'completed';
}
