import type { Exchange } from '../../../contracts/exchange.js';
import { bodyBytes } from '../../../contracts/http-response.js';
import type { HttpRequest } from '../../../model/probe-request.js';

/** Headers vary in size and are transmitted like the body, so size comparisons allow this margin. */
const HEADER_BYTES = 300;
/** A single request may hang for unrelated reasons. */
const MIN_STALLED_RESPONSES = 2;

export interface Stalled {
  /** The requests whose responses stalled or were truncated. */
  readonly lost: readonly Exchange[];
  /** The size of the largest response that arrived. */
  readonly arrivedBytes: number;
  /** The expected size of the smallest response that did not arrive. */
  readonly stalledBytes: number;
}

/** These errors mean that the response stalled or that the connection ended midway. */
const TRANSFER_FAILURES: readonly (string | undefined)[] = ['headers-timeout', 'body-timeout', 'reset', 'closed'];

const isStalled = ({ lost, http }: Exchange): boolean => TRANSFER_FAILURES.includes(lost) || http?.incomplete === true;

/** Returns a key that is equal for the same request on different nodes. It ignores chat prompts, which differ between nodes. */
function requestKind({ method, path, bearer, chat, body }: HttpRequest): string {
  const kilobytes = body === undefined ? 0 : Math.floor(JSON.stringify(body).length / 1024);
  return JSON.stringify([method, path, bearer, chat?.kind, chat?.providers, chat?.stream, kilobytes]);
}

const completeBodyBytes = ({ http }: Exchange): number => (http === undefined || http.incomplete === true ? 0 : bodyBytes(http));

/** Returns the largest complete response size for each kind of request, over all nodes. */
export function responseSizesOf(traffic: Iterable<readonly Exchange[]>): ReadonlyMap<string, number> {
  const sizeByKind = new Map<string, number>();
  for (const exchanges of traffic) {
    for (const exchange of exchanges) {
      if (exchange.http === undefined || exchange.http.incomplete === true || exchange.http.status >= 500) continue;
      const kind = requestKind(exchange.request);
      sizeByKind.set(kind, Math.max(sizeByKind.get(kind) ?? 0, completeBodyBytes(exchange)));
    }
  }
  return sizeByKind;
}

/** Returns the sizes with `bytes` as the expected size for this request. A measured size takes precedence. */
export const withMinimumSize = (
  sizeByKind: ReadonlyMap<string, number>,
  request: HttpRequest,
  bytes: number,
): ReadonlyMap<string, number> => new Map([[requestKind(request), bytes], ...sizeByKind]);

/** True if size can explain the failures: no connection was refused, and at least half of the failed requests never succeeded. */
function isExplainedBySize(exchanges: readonly Exchange[], stalled: readonly Exchange[]): boolean {
  if (exchanges.some(({ lost }) => lost === 'refused')) return false;
  const completeExchanges = exchanges.filter((exchange) => completeBodyBytes(exchange) > 0);
  const arrivedKinds = new Set(completeExchanges.map(({ request }) => requestKind(request)));
  const arrivedAtOtherTimes = stalled.filter(({ request }) => arrivedKinds.has(requestKind(request)));
  return arrivedAtOtherTimes.length <= stalled.length / 2;
}

/**
 * Detects a node whose large responses are lost or truncated while all smaller ones arrive. Returns undefined if short responses fail too,
 * if the same responses arrive at other times, or if too few failed.
 * @param sizeByKind the expected response sizes, from {@link responseSizesOf}
 */
export function detectLostLargeResponses(
  exchanges: readonly Exchange[],
  sizeByKind: ReadonlyMap<string, number>,
  minStalled = MIN_STALLED_RESPONSES,
): Stalled | undefined {
  const stalled = exchanges.filter(isStalled);
  const expectedSizes = stalled.flatMap(({ request }) => sizeByKind.get(requestKind(request)) ?? []);
  const arrivedBytes = Math.max(0, ...exchanges.map(completeBodyBytes));
  const stalledBytes = Math.min(...expectedSizes);
  if (expectedSizes.length < minStalled || arrivedBytes === 0) return undefined;
  // Size cannot be the cause if the body is shorter than the headers, or clearly shorter than a response that arrived.
  if (stalledBytes < HEADER_BYTES || stalledBytes <= arrivedBytes - HEADER_BYTES) return undefined;
  if (!isExplainedBySize(exchanges, stalled)) return undefined;
  return { lost: stalled, arrivedBytes, stalledBytes };
}
