import { omit } from 'es-toolkit';
import { type Exchange, exchangeOf } from '../../../contracts/exchange.js';
import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observe } from '../../../engine/judging.js';
import { globalIdentities, userIdentities } from '../../../engine/nodes.js';
import { asIdentity, emptyChatRequest } from '../../../engine/probes/http.js';
import { fail } from '../../../engine/results.js';
import { OPENAI_HEADERS } from '../../../model/openai-headers.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import type { TestResult } from '../../../model/test-result.js';
import type { BalancerParityKind } from './kind.js';

type Result = TestResult<BalancerParityKind>;

interface ClientChat {
  readonly emptyChat: HttpRequest;
  readonly client: string;
  readonly headers: Readonly<Record<string, string>>;
}

/** The order is irregular, so that a failure of every 2nd or 3rd request cannot look like a rule. */
const TURNS = ['client', 'client', 'control', 'control', 'client'] as const;
export const MAX_CLIENT_REQUESTS = Object.keys(OPENAI_HEADERS).length * TURNS.length;

export const reachedNode = ({ http, reading }: Exchange): boolean =>
  (http?.status === 400 || http?.status === 422) && !reading.isFromGateway;

function isRejected(exchange: Exchange): boolean {
  const { http, lost } = exchange;
  return http === undefined ? lost === 'closed' || lost === 'reset' : !reachedNode(exchange) && http.status !== 429 && http.status < 500;
}

function* judgeClient({ emptyChat, client, headers }: ClientChat): Judging<Result | undefined> {
  const rejected: Exchange[] = [];
  for (const [nth, turn] of TURNS.entries()) {
    const key = `${emptyChat.key} ${client} ${turn} ${nth + 1}`;
    const request: HttpRequest = { ...emptyChat, key, isOptional: true, ...(turn === 'client' && { headers }) };
    const exchange = exchangeOf(request, yield* observe(request));
    if (turn === 'control' ? !reachedNode(exchange) : !isRejected(exchange)) return undefined;
    if (turn === 'client') rejected.push(exchange);
  }
  const outcome = rejected[0]?.http?.status ?? 'no response';
  const reason = `${rejected.length} requests with the headers of the openai package for ${client} got ${outcome}; without them, the same request reached a node`;
  return fail(
    'client-rejected',
    reason,
    rejected.map(({ request }) => request.key),
  );
}

/** The chats are empty, so they reach no provider. */
export function clientChats(ctx: CheckContext): readonly ClientChat[] {
  const [caller] = [...globalIdentities(ctx.cluster), ...userIdentities(ctx.cluster)];
  if (caller === undefined) return [];
  const emptyChat = emptyChatRequest({ kind: 'balancer' }, asIdentity(caller.id), ctx.contract.chatPath(caller.username));
  // If the balancer requires a User-Agent, applications send it in place of their library's.
  const declared = Object.keys(ctx.cluster.entry?.headers ?? {});
  return Object.entries<ClientChat['headers']>(OPENAI_HEADERS).map(([client, headers]) => ({
    emptyChat,
    client,
    headers: omit(headers, declared),
  }));
}

/** Tests that the balancer lets the usual client libraries through. */
export function* judgeClientHeaders(ctx: CheckContext): Judging<Result | undefined> {
  for (const chat of clientChats(ctx)) {
    const failure = yield* judgeClient(chat);
    if (failure !== undefined) return failure;
  }
  return undefined;
}
