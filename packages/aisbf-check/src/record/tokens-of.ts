import { z } from 'zod';
import type { Budget } from '../cluster-file/cluster.js';
import { parseJson } from '../model/json-text.js';
import type { Outcome } from '../model/observation.js';
import type { HttpRequest } from '../model/probe-request.js';

/** The tokens that a plan and a budget assume for a built-in chat, prompt and answer together. */
export const RESERVED_TOKENS_PER_CHAT = 256;

const requestBodySchema = z.looseObject({ max_tokens: z.int().nonnegative() });
const responseBodySchema = z.looseObject({ usage: z.looseObject({ total_tokens: z.int().nonnegative() }) });

/** With these errors no connection was made, so no tokens were used. */
const NEVER_SENT: ReadonlySet<string> = new Set(['refused', 'connect-timeout', 'dns', 'tls', 'unreachable', 'proxy', 'observer']);

/** Returns one token for each byte of the request, plus its `max_tokens`. Without that limit, the answer may take more than is reserved. */
export function tokensReserved({ body, step, chat }: HttpRequest): number {
  const assumedTokens = step === undefined || chat?.isOtherInference ? 0 : RESERVED_TOKENS_PER_CHAT;
  const maxCompletionTokens = requestBodySchema.safeParse(body).data?.max_tokens ?? assumedTokens;
  const maxPromptTokens = Buffer.byteLength(JSON.stringify(body ?? ''));
  return Math.max(RESERVED_TOKENS_PER_CHAT, maxPromptTokens + maxCompletionTokens);
}

function usageIn(text: string): number | undefined {
  try {
    return responseBodySchema.safeParse(parseJson(text)).data?.usage.total_tokens;
  } catch {
    // A body that is not JSON reports no usage.
    return undefined;
  }
}

export function tokensTaken(outcome: Outcome): number | undefined {
  if (outcome.kind === 'withheld') return 0;
  if (outcome.kind === 'unanswered') return NEVER_SENT.has(outcome.class) ? 0 : undefined;
  return outcome.answer.kind === 'http' ? usageIn(outcome.answer.body) : undefined;
}

export const tokensOf = (request: HttpRequest, outcome: Outcome): number =>
  request.chat === undefined ? 0 : (tokensTaken(outcome) ?? tokensReserved(request));

/** Returns the cost of tokens at the budget's price, or undefined if the budget has no price. */
export const costOf = (tokens: number, { costPerMillionTokens: price }: Budget): number | undefined =>
  price === undefined ? undefined : (tokens * price) / 1_000_000;
