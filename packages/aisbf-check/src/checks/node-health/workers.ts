import type { Exchange } from '../../contracts/exchange.js';
import { responseView } from '../../contracts/http-response.js';
import type { HttpResponse } from '../../model/observation.js';
import { outcomesAlternate } from '../../patterns/by-worker.js';
import type { CheckContext } from '../core/check.js';
import { identityOf } from '../core/nodes.js';
import type { DiffersIn } from './kind.js';
import { isTooBusy } from './overload.js';

/** Evidence that a node's workers disagree: the deviating responses (`lost`) out of `of` comparable ones. */
export interface WorkerDisagreement {
  readonly differsIn: DiffersIn;
  readonly lost: readonly Exchange[];
  readonly of: number;
}

/** A request, and whether its response deviates from the normal one. */
interface MarkedExchange {
  readonly sent: Exchange;
  readonly isOdd: boolean;
}

function disagreementIfAlternating(differsIn: DiffersIn, marked: readonly MarkedExchange[]): WorkerDisagreement | undefined {
  const lost = marked.filter(({ isOdd }) => isOdd).map(({ sent }) => sent);
  return outcomesAlternate(marked.map(({ isOdd }) => isOdd)) ? { differsIn, lost, of: marked.length } : undefined;
}

const isJson = (http: HttpResponse): boolean => responseView(http).json !== undefined;

const senderOf = ({ request: { bearer } }: Exchange): string => (bearer.kind === 'identity' ? bearer.id : '');

/** Marks the responses that reject a declared token as unknown. Tokens that are always unknown are ignored, because no worker differs there. */
function markUnknownTokens(ctx: CheckContext, exchanges: readonly Exchange[], kind: 'user' | 'global'): readonly MarkedExchange[] {
  const marked = exchanges.flatMap((sent): readonly MarkedExchange[] => {
    const { request, http } = sent;
    if (request.bearer.kind !== 'identity' || identityOf(ctx.cluster, request.bearer.id)?.kind !== kind) return [];
    if (http === undefined || http.status >= 500 || !isJson(http)) return [];
    return [{ sent, isOdd: sent.reading.refusal === 'unknown-token' }];
  });
  const known = new Set(marked.filter(({ isOdd }) => !isOdd).map(({ sent }) => senderOf(sent)));
  return marked.filter(({ sent }) => known.has(senderOf(sent)));
}

/** Marks the `GET /` listings of providers and rotations that differ from the most frequent one. */
function markUnusualListings(ctx: CheckContext, exchanges: readonly Exchange[]): readonly MarkedExchange[] {
  const { path } = ctx.contract.endpoints.root;
  const listings = exchanges.filter(({ request, http }) => request.path === path && http?.status === 200 && isJson(http));
  const countByBody = new Map<string, number>();
  for (const { http } of listings) countByBody.set(http?.body ?? '', (countByBody.get(http?.body ?? '') ?? 0) + 1);
  const [usual] = [...countByBody].toSorted(([, a], [, b]) => b - a)[0] ?? [];
  return listings.map((sent) => ({ sent, isOdd: sent.http?.body !== usual }));
}

/** Marks the server errors among the reads that were sent on new connections. */
function markServerErrors(exchanges: readonly Exchange[]): readonly MarkedExchange[] {
  const marked = exchanges
    .filter((sent) => sent.request.fresh === true && sent.request.method === 'GET' && sent.http !== undefined && !isTooBusy(sent))
    .map((sent) => ({ sent, isOdd: (sent.http?.status ?? 0) >= 500 }));
  const pathsWith = (isOdd: boolean): ReadonlySet<string> =>
    new Set(marked.filter((one) => one.isOdd === isOdd).map(({ sent }) => sent.request.path));
  const [failing, served] = [pathsWith(true), pathsWith(false)];
  // If a path always fails, the cause is the request and not the worker.
  return marked.filter(({ sent: { request } }) => failing.has(request.path) && served.has(request.path));
}

/** True if identical requests to a node sometimes succeed and sometimes end in a server error. */
export const hasErrors = (exchanges: readonly Exchange[]): boolean => markServerErrors(exchanges).length > 0;

/**
 * Detects worker processes behind one node address that behave differently, so that identical requests get alternating responses.
 * Errors count only if no other node has them, because errors on several nodes point to a shared dependency.
 */
export function findWorkerDisagreement(
  ctx: CheckContext,
  exchanges: readonly Exchange[],
  othersFail = false,
): WorkerDisagreement | undefined {
  const tokens = disagreementIfAlternating('configuration', markUnknownTokens(ctx, exchanges, 'global'));
  const users = disagreementIfAlternating('database', markUnknownTokens(ctx, exchanges, 'user'));
  return (
    tokens ??
    users ??
    disagreementIfAlternating('configuration', markUnusualListings(ctx, exchanges)) ??
    (othersFail ? undefined : disagreementIfAlternating('errors', markServerErrors(exchanges)))
  );
}
