import type { Budget } from '../cluster-file/cluster.js';
import { isEventStream } from '../contracts/stream-events.js';
import { tokenLimitIn } from '../contracts/token-limit.js';
import { estimateTokens, usedTokensIn } from '../contracts/used-tokens.js';
import { NEVER_SENT } from '../model/lost-connection.js';
import type { Outcome } from '../model/observation.js';
import type { HttpRequest } from '../model/probe-request.js';

/** The tokens that a plan and a budget assume for a built-in chat, prompt and answer together. */
export const RESERVED_TOKENS_PER_CHAT = 256;

/** Returns one token for each byte of the request, plus its `max_tokens`. Without that limit, the answer may take more than is reserved. */
export function tokensReserved({ body, step, chat }: HttpRequest): number {
  const assumedTokens = step === undefined || chat?.isOtherInference ? 0 : RESERVED_TOKENS_PER_CHAT;
  const maxCompletionTokens = tokenLimitIn(body) ?? assumedTokens;
  const maxPromptTokens = Buffer.byteLength(JSON.stringify(body ?? ''));
  return Math.max(RESERVED_TOKENS_PER_CHAT, maxPromptTokens + maxCompletionTokens);
}

const promptTokensOf = ({ body }: HttpRequest): number => estimateTokens(JSON.stringify(body ?? ''));

/** Returns what a chat used: its reported usage, else an estimate from what arrived, else its reservation. */
export function tokensOf(request: HttpRequest, outcome: Outcome): number {
  if (request.chat === undefined || outcome.kind === 'withheld') return 0;
  if (outcome.kind === 'unanswered') {
    // The provider may have gone on after the run stopped reading.
    if (outcome.partial !== undefined) return Math.max(tokensReserved(request), promptTokensOf(request) + outcome.partial.tokens);
    return NEVER_SENT.has(outcome.class) ? 0 : tokensReserved(request);
  }
  const { answer } = outcome;
  if (answer.kind !== 'http') return 0;
  const isStream = isEventStream(answer);
  const { reported, generated } = usedTokensIn(answer.body, isStream);
  if (reported > 0) return reported;
  if (generated > 0) return promptTokensOf(request) + generated;
  const isBrokenOff = answer.incomplete === true && !isStream;
  return Math.max(tokensReserved(request), isBrokenOff ? promptTokensOf(request) + estimateTokens(answer.body) : 0);
}

/** Returns the cost of tokens at the budget's price, or undefined if the budget has no price. */
export const costOf = (tokens: number, { costPerMillionTokens: price }: Budget): number | undefined =>
  price === undefined ? undefined : (tokens * price) / 1_000_000;
