import { sumBy } from 'es-toolkit';
import { completionDetails, endedAtTokenLimit, reportedUsage } from '../../contracts/completion-details.js';
import { tokenLimitIn } from '../../contracts/token-limit.js';
import { textOf } from '../../contracts/useful-completion.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { plural } from '../../model/plural.js';
import { specOfCase } from '../facts/spec-cases.js';
import { type Clue, type FailedChat, missedOneOf, TEXT_EXPECTATIONS, TOOL_EXPECTATIONS } from './clue.js';
import { areOfSameModel, decisiveReply, isFarShorter, type Reply, requestSchema, rightRepliesFor } from './replies.js';
import { sameTextOf } from './same-text.js';

// A reply can be wrong because it, or its prompt, was cut short. Each function here returns a clue: a hint for the finding about a
// failed chat, with the `variant` that selects the advice.

/** Truncation can explain wrong text or wrong tool calls, but not, for example, a wrong header or a high latency. */
const mayBeTruncated = (failed: FailedChat): boolean => missedOneOf(failed, [...TEXT_EXPECTATIONS, ...TOOL_EXPECTATIONS]);

/** Returns a right reply of the same model to the same request, if one compares with the wrong reply in this way. */
function findControl({ view, test }: Pick<FailedChat, 'view' | 'test'>, fits: (right: Reply, wrong: Reply) => boolean): Reply | undefined {
  const wrong = decisiveReply(view, test);
  return wrong && rightRepliesFor(view, test).find((right) => areOfSameModel(right, wrong) && fits(right, wrong));
}

/** True if a token limit only ended a reply that had gone wrong before. */
export const isLimitRuledOut = (view: RunView, judged: JudgedCase): boolean =>
  sameTextOf(view, judged) !== undefined || findControl({ view, test: judged }, isFarShorter) !== undefined;

/** A chat that goes directly to a member gets that member's limit from the rotation, unless the spec or the cluster file sets one. */
function isLimitOfRotation({ view, test, chat }: FailedChat, limit: number): boolean {
  if (chat.request.testsMember !== true || limit === view.ctx.cluster.limits.maxAnswerTokens) return false;
  const steps = specOfCase(view, test)?.steps ?? [];
  return !steps.some(({ action }) => {
    if (action.kind === 'chat') return tokenLimitIn(action.fields) === limit;
    return action.kind === 'request' && action.body?.kind === 'json' && tokenLimitIn(action.body.value) === limit;
  });
}

/**
 * Recognizes a reply that a content filter or a token limit ended early.
 *
 * @example A spec expects "heron" and gets "her". With `finish_reason: "length"` and no `max_tokens` in the request, that gives `cut-off`.
 * With 20 tokens in the reply and `max_tokens: 20`, it gives `cut-off-with-limit`, even if the reason is "stop". If the same model was right
 * with a third of those tokens, the limit only ended a reply that had gone wrong before. That gives `overlong`.
 */
export function earlyEndClue(failed: FailedChat): Clue | undefined {
  if (!mayBeTruncated(failed)) return undefined;
  const { http, request } = failed.chat;
  const reason = completionDetails(http).finishReason?.toLowerCase() ?? '';
  if (reason === 'content_filter') return { variant: 'filtered', facts: ['the reply ended with finish_reason "content_filter"'] };

  const tokens = reportedUsage(http).completionTokens;
  const limit = tokenLimitIn(request.body);
  if (!endedAtTokenLimit(http, limit) || sameTextOf(failed.view, failed.test) !== undefined) return undefined;

  const afterTokens = tokens === undefined ? '' : ` after ${plural(tokens, 'token')}`;
  const end = `the reply ended with finish_reason "${reason}"${afterTokens}`;
  const control = findControl(failed, isFarShorter);
  if (control !== undefined) {
    const size = control.tokens === undefined ? plural(control.text.length, 'character') : plural(control.tokens, 'token');
    return { variant: 'overlong', facts: [`${end}, but a right reply of the same model took only ${size}`] };
  }
  if (limit === undefined) return { variant: 'cut-off', facts: [`${end}, and the request had no max_tokens`] };
  if (isLimitOfRotation(failed, limit))
    return { variant: 'cut-off', facts: [`${end}, and the rotation gives this member max_tokens ${limit}`] };
  return { variant: 'cut-off-with-limit', facts: [`${end}, and the request had max_tokens ${limit}`] };
}

/** Some providers only estimate their usage, so the prompt must have this many more words than the tokens that they count. */
const MIN_MISSING_WORDS = 30;
const WORD = /\S+/g;

/**
 * Recognizes a prompt that reached the provider shorter than it was sent. A word is at least one token, so a provider that got the whole
 * prompt counts at least as many tokens as the prompt has words.
 *
 * @example The request has 100 words, and the response says `prompt_tokens: 9`. That gives the clue `short-prompt`.
 */
export function shortPromptClue(failed: FailedChat): Clue | undefined {
  const { http, request, reading } = failed.chat;
  const tokens = reportedUsage(http).promptTokens;
  if (tokens === undefined || !mayBeTruncated(failed)) return undefined;
  // If the node split the request into several calls, the usage is the node's and not the provider's. `splitRequestClue` reports that.
  const wasSplitByNode = reading.meaning.joinedParts !== undefined;
  if (wasSplitByNode) return undefined;
  const messages = requestSchema.safeParse(request.body).data?.messages ?? [];
  const words = sumBy(messages, ({ content }) => textOf(content).match(WORD)?.length ?? 0);
  if (words - tokens < MIN_MISSING_WORDS) return undefined;
  // A model that is right with as few tokens has got all that it needs.
  if (findControl(failed, ({ promptTokens = Number.POSITIVE_INFINITY }) => promptTokens <= tokens) !== undefined) return undefined;
  return { variant: 'short-prompt', facts: [`the request had ${words} words, but the response counts ${plural(tokens, 'prompt token')}`] };
}
