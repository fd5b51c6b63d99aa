import type { Expectation } from '../../cluster-file/cluster.js';
import { mistypedField } from '../../contracts/completion-details.js';
import type { ChatMeaning } from '../../contracts/contract.js';
import { refusalText } from '../../contracts/refusals.js';
import { orSlowPattern, SlowPatternError } from '../../contracts/user-pattern.js';
import { failureText } from '../../model/failure-text.js';
import type { MemberData } from '../../model/member-result.js';
import type { HttpResponse } from '../../model/observation.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { ProbeCode, ProbeData, TestResult } from '../../model/test-result.js';
import { knownMaybeNodes } from '../balancer/root-traffic.js';
import type { CheckContext } from '../check.js';
import { attempt, type Judging } from '../judging.js';
import { answered, type Response } from '../responses.js';
import { fail, pass, unknown, withData } from '../results.js';
import { matchesContent } from './route-content.js';

export type ChatCode =
  | 'route-unknown'
  | 'provider-unknown'
  | 'role-missing'
  | 'in-cooldown'
  | 'all-providers-failed'
  | 'upstream-failed'
  | 'tier-blocked'
  | 'internal-error'
  | 'gateway-error';

export type ChatData = MemberData & {
  readonly meaning: ChatMeaning['code'];
  /** The name of the upstream exactly as the balancer's header gives it. */
  readonly servedRaw: string;
  readonly servedNode: string;
  readonly servedProvider: string;
  readonly failedProviders: readonly string[];
  readonly skippedProviders: readonly string[];
  readonly lastError: string;
  /** The key of the route's `expect` that a well-formed response does not meet, and what the response had instead. */
  readonly unmet: 'status' | 'schema' | 'content';
  readonly received: string;
  /** The kind of the requested model: `direct`, `rotation`, `autoselect`, `user-provider` and so on. */
  readonly kind: string;
  /** The provider of a direct chat, and all providers that a rotation or autoselect may reach. */
  readonly provider: string;
  readonly candidates: readonly string[];
  readonly responders: readonly string[];
};

export interface ChatKind {
  readonly code: ChatCode;
  readonly data: ChatData;
}

type Data = Partial<ChatData & ProbeData>;

const RESULT_CODES: Readonly<Record<Exclude<ChatMeaning['code'], 'completed'>, ChatCode | ProbeCode>> = {
  refused: 'refused',
  'route-unknown': 'route-unknown',
  'model-malformed': 'route-unknown',
  'provider-unknown': 'provider-unknown',
  'in-cooldown': 'in-cooldown',
  'manually-disabled': 'in-cooldown',
  'all-providers-failed': 'all-providers-failed',
  'upstream-failed': 'upstream-failed',
  'upstream-garbled': 'garbage',
  'upstream-rate-limited': 'rate-limited',
  'client-rate-limited': 'rate-limited',
  'tier-blocked': 'tier-blocked',
  'internal-error': 'internal-error',
  'gateway-error': 'gateway-error',
  garbage: 'garbage',
};

/** Returns the upstream that served a response, according to the balancer's header. A name that may be an alias of a declared node is left out. */
function* upstreamDataOf(ctx: CheckContext, { servedBy }: HttpResponse): Judging<Pick<Partial<ChatData>, 'servedRaw' | 'servedNode'>> {
  if (servedBy === undefined) return {};
  if (servedBy.node !== undefined) return { servedRaw: servedBy.raw, servedNode: servedBy.node };
  const possibleNodeAliases = yield* knownMaybeNodes(ctx);
  return possibleNodeAliases.has(servedBy.raw) ? {} : { servedRaw: servedBy.raw };
}

function* chatData(ctx: CheckContext, meaning: ChatMeaning, http: HttpResponse): Judging<Data> {
  return {
    meaning: meaning.code,
    status: http.status,
    ...(yield* upstreamDataOf(ctx, http)),
    ...omitUndefined({
      refusal: meaning.refusal,
      servedProvider: meaning.servedBy,
      failedProviders: meaning.failedProviders,
      skippedProviders: meaning.skippedProviders,
      lastError: meaning.lastError,
    }),
  };
}

function originOf(code: ChatMeaning['code']): Pick<Data, 'by'> {
  if (code === 'upstream-rate-limited' || code === 'upstream-garbled') return { by: 'upstream' };
  return code === 'client-rate-limited' ? { by: 'client' } : {};
}

/** The `detail` of a refusal is our own code for it, which a reader would not find in the node's response. */
const errorText = ({ refusal, detail }: ChatMeaning): string => (refusal === undefined ? detail : refusalText(refusal));

/** Returns the result of a chat that did not complete. A provider in cooldown was not tried, so that is inconclusive. */
function judgeFailedChat(
  meaning: ChatMeaning,
  code: Exclude<ChatMeaning['code'], 'completed'>,
  evidence: readonly string[],
  data: Data,
): TestResult<ChatKind> {
  const reason = `the chat did not complete (${failureText(code)}): ${errorText(meaning)}`;
  if (RESULT_CODES[code] === 'in-cooldown') return unknown('in-cooldown', reason, evidence, data);
  return fail(RESULT_CODES[code], reason, evidence, { ...data, ...originOf(code) });
}

const MAX_QUOTED_CHARS = 200;

const quoted = ({ text = '' }: ChatMeaning): string =>
  JSON.stringify(text.length > MAX_QUOTED_CHARS ? `${text.slice(0, MAX_QUOTED_CHARS)}…` : text);

/** `isForStream` marks the plain chat that a member gets in place of the route's stream. No application reads that form of the reply. */
type ChatExpectation = Expectation & { readonly isForStream?: boolean };

/** Compares a response with a route's `expect`. The code is `ok` if they match. */
function compareWithExpectation(
  ctx: CheckContext,
  { http, view, observation }: Response,
  meaning: ChatMeaning,
  expect: ChatExpectation,
): { readonly code: ProbeCode; readonly reason: string; readonly data?: Data } {
  if (http.status !== expect.status) {
    const received = meaning.code === 'completed' ? String(http.status) : `${http.status} (${meaning.detail})`;
    const reason = `status ${received} instead of ${expect.status}`;
    return { code: 'unexpected-status', reason, data: { unmet: 'status', expected: expect.status, received } };
  }
  const schema = expect.schema === undefined ? undefined : ctx.contract.schemas[expect.schema];
  if (http.incomplete === true) return { code: 'garbage', reason: 'the response does not match the schema' };
  if (schema !== undefined && view.json !== undefined && !schema.safeParse(view.json).success)
    return {
      code: 'garbage',
      reason: 'the response does not match the schema',
      data: { unmet: 'schema', expected: expect.schema ?? '', received: 'a chat reply' },
    };
  if (expect.streaming === true && !view.contentType.startsWith('text/event-stream'))
    return { code: 'garbage', reason: 'a stream was requested, but the response is not a stream' };
  const mistyped = expect.isForStream === true ? undefined : mistypedField(http);
  if (expect.content !== undefined && mistyped !== undefined)
    return {
      code: 'unexpected-content',
      reason: `the response has ${mistyped.found} in ${mistyped.path}, not a text; if your application accepts that, test this field under json in a spec`,
      data: { unmet: 'content', expected: expect.content, received: `${mistyped.found} in ${mistyped.path}, not a text` },
    };
  if (expect.content !== undefined && !matchesContent(observation, expect.content))
    return {
      code: 'unexpected-content',
      reason: `the response ${quoted(meaning)} does not match ${expect.content}${/^\/.+\/i?$/.test(expect.content) ? ' (write it without slashes, and [Hh] for either case)' : ''}`,
      data: { unmet: 'content', expected: expect.content, received: quoted(meaning) },
    };
  return { code: 'ok', reason: expect.prompt === undefined ? 'the chat completed as expected' : `the response was ${quoted(meaning)}` };
}

/** A node gives these rejections on purpose. If a route expects one rejection and gets another, that is an unmet expectation and not an outage. */
export const REJECTIONS: readonly ChatMeaning['code'][] = [
  'refused',
  'route-unknown',
  'provider-unknown',
  'model-malformed',
  'tier-blocked',
];

const ANY_COMPLETION: Expectation = { status: 200 };

/**
 * Sends a chat and judges it against a route's `expect`, except for the latency and token limits. By default any completion passes.
 * @param extra data that is added to the result, whatever its status
 */
export function* sendAndJudgeChat(
  ctx: CheckContext,
  request: HttpRequest,
  extra: Partial<ChatData> = {},
  expect: ChatExpectation = ANY_COMPLETION,
): Judging<TestResult<ChatKind>> {
  const response = yield* attempt(answered(request));
  if (response.kind === 'ended') return withData(response.verdict, extra);
  const { http, reading } = response.value;
  const { meaning } = reading;
  const evidence = [request.key];
  const data = { ...extra, ...(yield* chatData(ctx, meaning, http)) };
  const expectsRejection = expect.status !== 200;
  if (expectsRejection && http.status === expect.status) return pass(`status ${http.status}, as the route expects`, evidence, data);
  const isOtherRejection = expectsRejection && REJECTIONS.includes(meaning.code) && !reading.isFromGateway;
  if (meaning.code !== 'completed' && !isOtherRejection) return judgeFailedChat(meaning, meaning.code, evidence, data);
  const compared = orSlowPattern(() => compareWithExpectation(ctx, response.value, meaning, expect));
  if (compared instanceof SlowPatternError)
    return unknown('inconclusive', compared.message, evidence, { ...data, because: 'slow-pattern' });
  const { code, reason } = compared;
  return code === 'ok' ? pass(reason, evidence, data) : fail(code, reason, evidence, { ...data, ...compared.data });
}

export interface Completion {
  readonly id: string | undefined;
  readonly text: string | undefined;
  readonly servedBy?: string;
}

export function* sendForCompletion(request: HttpRequest): Judging<Completion | undefined> {
  const response = yield* attempt(answered(request));
  if (response.kind === 'ended') return undefined;
  const { meaning } = response.value.reading;
  if (meaning.code !== 'completed') return undefined;
  return { id: meaning.completionId, text: meaning.text, ...omitUndefined({ servedBy: meaning.servedBy }) };
}
