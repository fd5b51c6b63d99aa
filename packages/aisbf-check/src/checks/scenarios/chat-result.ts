import type { Expectation } from '../../cluster-file/cluster.js';
import type { ChatMeaning } from '../../contracts/contract.js';
import type { HttpResponse } from '../../model/observation.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { ProbeCode, ProbeData, TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { attempt, type Judging } from '../core/judging.js';
import { answered, type Response } from '../core/responses.js';
import { fail, pass, unknown, withData } from '../core/results.js';
import { knownMaybeNodes } from './root-traffic.js';

/** The result codes of chats, in addition to those of any probe. */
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

/** The data in the result of a chat. */
export type ChatData = {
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
  /** The candidates of an autoselect that may write the response. */
  readonly responders: readonly string[];
};

export interface ChatKind {
  readonly code: ChatCode;
  readonly data: ChatData;
}

type Data = Partial<ChatData & ProbeData>;

/** Maps the meaning of a failed chat's response to a result code. */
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

/** Returns the upstream that served a response. Omits an unknown name that may be an alias of any node. */
function* servedData(ctx: CheckContext, { servedBy }: HttpResponse): Judging<Pick<Partial<ChatData>, 'servedRaw' | 'servedNode'>> {
  if (servedBy === undefined) return {};
  if (servedBy.node !== undefined) return { servedRaw: servedBy.raw, servedNode: servedBy.node };
  return (yield* knownMaybeNodes(ctx)).has(servedBy.raw) ? {} : { servedRaw: servedBy.raw };
}

function* chatData(ctx: CheckContext, meaning: ChatMeaning, http: HttpResponse): Judging<Data> {
  return {
    meaning: meaning.code,
    status: http.status,
    ...(yield* servedData(ctx, http)),
    ...omitUndefined({
      refusal: meaning.refusal,
      servedProvider: meaning.servedBy,
      failedProviders: meaning.failedProviders,
      skippedProviders: meaning.skippedProviders,
      lastError: meaning.lastError,
    }),
  };
}

function judgeFailedChat(
  meaning: ChatMeaning,
  code: Exclude<ChatMeaning['code'], 'completed'>,
  evidence: readonly string[],
  data: Data,
): TestResult<ChatKind> {
  const reason = `the chat did not complete (${code}): ${meaning.detail}`;
  if (RESULT_CODES[code] === 'in-cooldown') return unknown('in-cooldown', reason, evidence, data);
  const isCausedByUpstream = code === 'upstream-rate-limited' || code === 'upstream-garbled';
  const origin = isCausedByUpstream ? { by: 'upstream' } : code === 'client-rate-limited' ? { by: 'client' } : {};
  return fail(RESULT_CODES[code], reason, evidence, { ...data, ...origin });
}

const MAX_QUOTED_CHARS = 200;

/** Quotes the beginning of a completion on one line. */
const quoted = ({ text = '' }: ChatMeaning): string =>
  JSON.stringify(text.length > MAX_QUOTED_CHARS ? `${text.slice(0, MAX_QUOTED_CHARS)}…` : text);

/** Compares a response with a route's `expect`. Returns the result code, the reason and further data. */
function compareWithExpectation(
  ctx: CheckContext,
  { http, view }: Response,
  meaning: ChatMeaning,
  expect: Expectation,
): readonly [ProbeCode, string, Data?] {
  if (http.status !== expect.status) {
    const received = meaning.code === 'completed' ? String(http.status) : `${http.status} (${meaning.detail})`;
    return ['unexpected-status', `status ${received} instead of ${expect.status}`, { unmet: 'status', expected: expect.status, received }];
  }
  const schema = expect.schema === undefined ? undefined : ctx.contract.schemas[expect.schema];
  if (http.incomplete === true) return ['garbage', 'the response does not match the schema'];
  if (schema !== undefined && view.json !== undefined && !schema.safeParse(view.json).success)
    return [
      'garbage',
      'the response does not match the schema',
      { unmet: 'schema', expected: expect.schema ?? '', received: 'a completion' },
    ];
  if (expect.streaming === true && !view.contentType.startsWith('text/event-stream'))
    return ['garbage', 'a stream was requested, but the response is not a stream'];
  if (expect.content !== undefined && !new RegExp(expect.content).test(meaning.text ?? ''))
    return [
      'unexpected-content',
      `the response ${quoted(meaning)} does not match ${expect.content}`,
      { unmet: 'content', expected: expect.content, received: quoted(meaning) },
    ];
  return ['ok', expect.prompt === undefined ? 'the chat completed as expected' : `the response was ${quoted(meaning)}`];
}

/** A node gives these responses on purpose. They show no failure of a component when a route expects another rejection. */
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
 * @param extra data that every result has
 */
export function* chatResult(
  ctx: CheckContext,
  request: HttpRequest,
  extra: Partial<ChatData> = {},
  expect: Expectation = ANY_COMPLETION,
): Judging<TestResult<ChatKind>> {
  const response = yield* attempt(answered(request));
  if (response.kind === 'ended') return withData(response.verdict, extra);
  const { http, reading } = response.value;
  const { meaning } = reading;
  const evidence = [request.key];
  const data = { ...extra, ...(yield* chatData(ctx, meaning, http)) };
  if (expect.status !== 200 && http.status === expect.status) return pass(`status ${http.status}, as the route expects`, evidence, data);
  const isOtherRejection = expect.status !== 200 && REJECTIONS.includes(meaning.code) && !reading.isFromGateway;
  if (meaning.code !== 'completed' && !isOtherRejection) return judgeFailedChat(meaning, meaning.code, evidence, data);
  const [code, reason, mismatchData] = compareWithExpectation(ctx, response.value, meaning, expect);
  return code === 'ok' ? pass(reason, evidence, data) : fail(code, reason, evidence, { ...data, ...mismatchData });
}

/** The id and text of a completion, and the provider that the response names. */
export interface Completion {
  readonly id: string | undefined;
  readonly text: string | undefined;
  readonly servedBy?: string;
}

/** Sends a chat and returns its completion, or undefined if it did not complete. */
export function* completionOf(request: HttpRequest): Judging<Completion | undefined> {
  const response = yield* attempt(answered(request));
  if (response.kind === 'ended') return undefined;
  const { meaning } = response.value.reading;
  if (meaning.code !== 'completed') return undefined;
  return { id: meaning.completionId, text: meaning.text, ...omitUndefined({ servedBy: meaning.servedBy }) };
}
