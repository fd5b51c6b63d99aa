import { omitUndefined } from '../model/omit-undefined.js';
import { oncePer } from '../model/once.js';
import { shortened } from '../model/shortened.js';
import type { ChatMeaning, ResponseView } from './contract.js';
import { meaningOfDetail } from './error-texts.js';
import { readStream } from './event-stream.js';
import { isMadeByGateway } from './node-grammar.js';
import { refusalOf } from './refusals.js';
import {
  allProvidersFailedSchema,
  chatSchema,
  clientRateLimitSchema,
  errorDetailSchema,
  errorMessageSchema,
  tierErrorSchema,
  validationErrorSchema,
} from './schemas.js';
import { failedOver, servedBy } from './served-by.js';
import { isUseful, textOf } from './useful-completion.js';

/** What a chat was sent to; a node's own fault before any upstream can only be told from it. */
export type ChatRouting = 'direct' | 'rotation' | 'autoselect';

const meaning = (code: ChatMeaning['code'], reachedProvider: boolean, detail: string, more: Partial<ChatMeaning> = {}): ChatMeaning => ({
  code,
  reachedProvider,
  detail,
  ...more,
});

const completion = (hasUse: boolean, more: Partial<ChatMeaning>): ChatMeaning =>
  hasUse
    ? meaning('completed', true, 'completed', more)
    : meaning('upstream-garbled', true, 'the completion has no text, no tool call and no reason for that', { ...more, isEmpty: true });

/** What the words of a node mean, whatever the chat was sent to. Many test cases look at the same answer. */
const meaningByWords = oncePer((response: ResponseView): ChatMeaning | undefined =>
  response.contentType.startsWith('text/event-stream')
    ? meaningOfStream(response)
    : (meaningOfMadeUp(response) ?? meaningOfMiddleware(response) ?? meaningOfRoute(response)),
);

/** What the answer to a chat means (docs/internals/aisbf 1.6, 1.7, D4, D5). */
export const meaningOf = (response: ResponseView, sent?: ChatRouting): ChatMeaning =>
  meaningByWords(response) ?? meaningOfForeign(response, sent);

/** Completions, and failures dressed as completions. */
function meaningOfMadeUp(response: ResponseView): ChatMeaning | undefined {
  const failed = allProvidersFailedSchema.safeParse(response.json);
  if (failed.success) {
    const said = failed.data.choices[0]?.message.content ?? '';
    /* without attempts every member was in cooldown already, and nobody was asked */
    return meaning('all-providers-failed', (failed.data.attempted_count ?? 0) > 0, firstLine(said), {
      completionId: failed.data.id,
      text: said,
      ...attempts(said),
    });
  }
  if (response.status < 200 || response.status > 299) return undefined;
  const chat = chatSchema.safeParse(response.json);
  if (!chat.success) {
    const issue = chat.error.issues[0];
    const where = issue === undefined || issue.path.length === 0 ? '' : ` at ${issue.path.join('.')}`;
    return meaning('garbage', true, response.json === undefined ? 'the body is not JSON' : `the body is not a completion${where}`);
  }
  const provider = servedBy(response.json);
  const { id, choices, usage } = chat.data;
  const total = usage?.total_tokens;
  const hasUse = choices.some((choice) => isUseful(choice.message, choice.finish_reason, usage));
  return completion(hasUse, {
    ...(id && { completionId: id }),
    text: textOf(choices[0]?.message.content),
    ...omitUndefined({ servedBy: provider }),
    ...(failedOver(response.json) && { failedOver: true as const }),
    ...(typeof total === 'number' && { totalTokens: total }),
  });
}

/** What a rotation that nobody completed tells of its members and of the last attempt: one line for each (docs/internals/aisbf 1.7). */
function attempts(said: string): Pick<ChatMeaning, 'failedProviders' | 'skippedProviders' | 'lastError'> {
  const members = [...said.matchAll(/^• ([^:\n]+): /gm)].flatMap(([, provider]) => provider ?? []);
  const tried = /^All providers in rotation '.*' failed after [1-9]\d* attempts/.test(said);
  const lastError = /^\*\*Last error:\*\*\n(?!None$)(.+)$/m.exec(said)?.[1];
  return {
    ...(members.length > 0 && (tried ? { failedProviders: members } : { skippedProviders: members })),
    ...omitUndefined({ lastError }),
  };
}

/** `{"error": ...}`: said before any route was reached. */
function meaningOfMiddleware(response: ResponseView): ChatMeaning | undefined {
  const refusal = refusalOf(response);
  if (refusal !== undefined) return meaning('refused', false, refusal, { refusal });
  if (response.status === 429 && clientRateLimitSchema.safeParse(response.json).success) {
    return meaning('client-rate-limited', false, 'the node rate-limited the request');
  }
  const tier = tierErrorSchema.safeParse(response.json);
  if (tier.success && [402, 403, 429].includes(response.status)) return meaning('tier-blocked', false, tier.data.error);
  const said = errorMessageSchema.safeParse(response.json);
  if (!said.success) return undefined;
  if (response.status === 401 || response.status === 403) return meaning('refused', false, said.data.error);
  if (response.status === 402) return meaning('tier-blocked', false, said.data.error);
  return meaning(response.status >= 500 ? 'internal-error' : 'garbage', response.status >= 500, said.data.error);
}

/** `{"detail": ...}`: said by a route. */
function meaningOfRoute(response: ResponseView): ChatMeaning | undefined {
  const said = errorDetailSchema.safeParse(response.json);
  if (said.success) {
    const rule = meaningOfDetail(response.status, said.data.detail);
    return rule === undefined
      ? meaning('garbage', response.status >= 500, `status ${response.status} with an unknown text: ${firstLine(said.data.detail)}`)
      : meaning(rule.code, rule.reachedProvider, firstLine(said.data.detail));
  }
  const invalid = validationErrorSchema.safeParse(response.json);
  if (response.status === 422 && invalid.success)
    return meaning('garbage', false, `the node calls the request invalid: ${invalid.data.detail[0]?.msg}`);
  return undefined;
}

/** Not in the words of a node's routes: its last resort, or something in front of it. */
function meaningOfForeign(response: ResponseView, sent: ChatRouting | undefined): ChatMeaning {
  const { status } = response;
  if (status === 500 && response.body.trim() === 'Internal Server Error' && response.contentType.startsWith('text/plain')) {
    /* a direct call's upstream errors are told in a detail, so this one came before; a rotation's need not be */
    return meaning('internal-error', sent !== 'direct', 'Internal Server Error');
  }
  if ([502, 503, 504].includes(status)) {
    return meaning('gateway-error', status !== 503, `status ${status} from a gateway in front of the node`);
  }
  /* too many, or too late, for something that is no node */
  if ((status === 429 || status === 408) && isMadeByGateway(response))
    return meaning('gateway-error', false, `status ${status} from a gateway in front of the node`);
  return meaning('garbage', status >= 500, `status ${status} with a body that is not from AISBF`);
}

/** @param mayEndEarly the release drops the end of this provider's streams, so a stream without an end is complete */
export function meaningOfStream(response: ResponseView, mayEndEarly = false): ChatMeaning {
  const stream = readStream(response.body);
  const more = { text: stream.text, ...omitUndefined({ completionId: stream.id }) };
  if (stream.error !== undefined) {
    /* the headers were out already; the text is the one that a plain answer would have had under 500 */
    return meaning(meaningOfDetail(500, stream.error)?.code ?? 'upstream-failed', true, firstLine(stream.error), more);
  }
  if (stream.id?.startsWith('error-') && stream.text.startsWith('All providers in rotation ')) {
    return meaning('all-providers-failed', / failed after [1-9]\d* attempts/.test(stream.text), firstLine(stream.text), {
      ...more,
      ...attempts(stream.text),
    });
  }
  if (response.status !== 200) return meaning('garbage', true, `a stream with status ${response.status}`);
  if (stream.malformed !== undefined) return meaning('garbage', true, 'a line of the stream is not a valid chunk', more);
  if (stream.chunks === 0) return meaning('garbage', true, 'the stream is empty');
  if (!stream.finished && !mayEndEarly) return meaning('garbage', true, 'the stream stopped before its end', more);
  // The reason for a missing text would have been in the chunk that the release drops.
  return completion(stream.isUseful || !stream.finished, {
    ...more,
    ...(stream.provider !== undefined && { servedBy: stream.provider, failedOver: true as const }),
    ...omitUndefined({ totalTokens: stream.totalTokens }),
  });
}

const firstLine = (text: string): string => shortened(text.split('\n', 1)[0] ?? '', 300);
