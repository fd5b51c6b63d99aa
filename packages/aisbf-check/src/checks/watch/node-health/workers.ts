import type { Exchange } from '../../../contracts/exchange.js';
import { responseView } from '../../../contracts/http-response.js';
import type { CheckContext } from '../../../engine/check.js';
import { identityOf } from '../../../engine/nodes.js';
import type { HttpResponse } from '../../../model/observation.js';
import { outcomesAlternate } from '../../../patterns/by-worker.js';
import type { DiffersIn } from '../../verify/node-health/kind.js';
import { isTooBusy } from './overload.js';

/** Evidence that the worker processes behind one node address respond differently to identical requests. */
export interface WorkerDisagreement {
  readonly differsIn: DiffersIn;
  /** The deviating responses. */
  readonly lost: readonly Exchange[];
  /** The number of comparable responses, including the deviating ones. */
  readonly of: number;
}

interface MarkedExchange {
  readonly exchange: Exchange;
  readonly deviates: boolean;
}

/** Returns a disagreement if normal and deviating responses alternate, as they do when different workers take turns. */
function disagreementIfAlternating(differsIn: DiffersIn, marked: readonly MarkedExchange[]): WorkerDisagreement | undefined {
  if (!outcomesAlternate(marked.map(({ deviates }) => deviates))) return undefined;
  const deviating = marked.filter(({ deviates }) => deviates).map(({ exchange }) => exchange);
  return { differsIn, lost: deviating, of: marked.length };
}

const isJson = (http: HttpResponse): boolean => responseView(http).json !== undefined;

const senderOf = ({ request: { bearer } }: Exchange): string | undefined => (bearer.kind === 'identity' ? bearer.id : undefined);

/**
 * Marks the responses that reject a declared token as unknown. A token that is rejected every time is left out, because all workers agree
 * about that token.
 */
function markUnknownTokens(ctx: CheckContext, exchanges: readonly Exchange[], kind: 'user' | 'global'): readonly MarkedExchange[] {
  const marked = exchanges.flatMap((exchange): readonly MarkedExchange[] => {
    const { request, http } = exchange;
    if (request.bearer.kind !== 'identity' || identityOf(ctx.cluster, request.bearer.id)?.kind !== kind) return [];
    if (http === undefined || http.status >= 500 || !isJson(http)) return [];
    return [{ exchange, deviates: exchange.reading.refusal === 'unknown-token' }];
  });
  const recognizedSenders = new Set(marked.filter(({ deviates }) => !deviates).map(({ exchange }) => senderOf(exchange)));
  return marked.filter(({ exchange }) => recognizedSenders.has(senderOf(exchange)));
}

function markUnusualListings(ctx: CheckContext, exchanges: readonly Exchange[]): readonly MarkedExchange[] {
  const { path } = ctx.contract.endpoints.root;
  const listings = exchanges.filter(({ request, http }) => request.path === path && http?.status === 200 && isJson(http));
  const countByBody = new Map<string, number>();
  for (const { http } of listings) {
    const body = http?.body ?? '';
    countByBody.set(body, (countByBody.get(body) ?? 0) + 1);
  }
  const mostFrequentFirst = [...countByBody].toSorted(([, countA], [, countB]) => countB - countA);
  const [usualBody] = mostFrequentFirst.map(([body]) => body);
  return listings.map((exchange) => ({ exchange, deviates: exchange.http?.body !== usualBody }));
}

function markServerErrors(exchanges: readonly Exchange[]): readonly MarkedExchange[] {
  const marked = exchanges
    .filter(({ request }) => request.fresh === true && request.method === 'GET')
    .filter((exchange) => exchange.http !== undefined && !isTooBusy(exchange))
    .map((exchange) => ({ exchange, deviates: (exchange.http?.status ?? 0) >= 500 }));
  const pathOf = ({ exchange }: MarkedExchange): string => exchange.request.path;
  const failingPaths = new Set(marked.filter(({ deviates }) => deviates).map(pathOf));
  const servedPaths = new Set(marked.filter(({ deviates }) => !deviates).map(pathOf));
  // If a path always fails, the cause is the request and not the worker.
  return marked.filter((read) => failingPaths.has(pathOf(read)) && servedPaths.has(pathOf(read)));
}

/** True if identical requests to a node sometimes succeed and sometimes end in a server error. */
export const hasErrors = (exchanges: readonly Exchange[]): boolean => markServerErrors(exchanges).length > 0;

/**
 * Detects worker processes behind one node address that behave differently, so that identical requests get alternating responses.
 * Server errors are ignored if `doOtherNodesFail`, because errors on several nodes point to a shared dependency.
 */
export function findWorkerDisagreement(
  ctx: CheckContext,
  exchanges: readonly Exchange[],
  doOtherNodesFail = false,
): WorkerDisagreement | undefined {
  // Global tokens come from the configuration files, and users' tokens from the database.
  const onGlobalTokens = disagreementIfAlternating('configuration', markUnknownTokens(ctx, exchanges, 'global'));
  const onUserTokens = disagreementIfAlternating('database', markUnknownTokens(ctx, exchanges, 'user'));
  return (
    onGlobalTokens ??
    onUserTokens ??
    disagreementIfAlternating('configuration', markUnusualListings(ctx, exchanges)) ??
    (doOtherNodesFail ? undefined : disagreementIfAlternating('errors', markServerErrors(exchanges)))
  );
}
