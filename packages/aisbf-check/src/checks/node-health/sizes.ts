import type { Exchange } from '../../contracts/exchange.js';
import { bodyBytes } from '../../contracts/http-response.js';
import type { HttpRequest } from '../../model/probe-request.js';

/** Headers vary in size and are transmitted like the body, so size comparisons allow this margin. */
const HEADER_BYTES = 300;
/** A single request may hang for unrelated reasons. */
const MIN_STALLED_RESPONSES = 2;

export interface Stalled {
  readonly lost: readonly Exchange[];
  readonly arrivedBytes: number;
  readonly stalledBytes: number;
}

/** These errors mean that the response stalled or that the connection ended midway. */
const TRANSFER_FAILURES: readonly (string | undefined)[] = ['headers-timeout', 'body-timeout', 'reset', 'closed'];

const isBroken = ({ lost, http }: Exchange): boolean => TRANSFER_FAILURES.includes(lost) || http?.incomplete === true;

/** Returns a key that is equal for the same request on different nodes. It ignores chat prompts, which differ between nodes. */
function requestKind({ method, path, bearer, chat, body }: HttpRequest): string {
  const kilobytes = body === undefined ? 0 : Math.floor(JSON.stringify(body).length / 1024);
  return JSON.stringify([method, path, bearer, chat?.kind, chat?.providers, chat?.stream, kilobytes]);
}

const bytesOf = ({ http }: Exchange): number => (http === undefined || http.incomplete === true ? 0 : bodyBytes(http));

/** Returns the largest complete response size for each kind of request, over all nodes. */
export function responseSizesOf(traffic: Iterable<readonly Exchange[]>): ReadonlyMap<string, number> {
  const lengths = new Map<string, number>();
  for (const exchanges of traffic) {
    for (const sent of exchanges) {
      if (sent.http === undefined || sent.http.incomplete === true || sent.http.status >= 500) continue;
      const name = requestKind(sent.request);
      lengths.set(name, Math.max(lengths.get(name) ?? 0, bytesOf(sent)));
    }
  }
  return lengths;
}

/** Adds a known minimum response size for a request, unless a size was measured for it. */
export const withMinimumSize = (lengths: ReadonlyMap<string, number>, request: HttpRequest, bytes: number): ReadonlyMap<string, number> =>
  new Map([[requestKind(request), bytes], ...lengths]);

/** True if size can explain the failures: no connection was refused, and at least half of the failed requests never succeeded. */
function isExplainedBySize(exchanges: readonly Exchange[], hung: readonly Exchange[]): boolean {
  if (exchanges.some(({ lost }) => lost === 'refused')) return false;
  const arrived = new Set(exchanges.filter((sent) => bytesOf(sent) > 0).map(({ request }) => requestKind(request)));
  return hung.filter(({ request }) => arrived.has(requestKind(request))).length <= hung.length / 2;
}

/**
 * Detects a node whose large responses are lost or truncated while all smaller ones arrive. Returns undefined if short responses fail too,
 * if the same responses arrive at other times, or if too few failed.
 * @param lengths the expected response sizes, from {@link responseSizesOf}
 */
export function stalledOf(
  exchanges: readonly Exchange[],
  lengths: ReadonlyMap<string, number>,
  minStalled = MIN_STALLED_RESPONSES,
): Stalled | undefined {
  const hung = exchanges.filter(isBroken);
  const expected = hung.flatMap(({ request }) => lengths.get(requestKind(request)) ?? []);
  const arrivedBytes = Math.max(0, ...exchanges.map(bytesOf));
  const stalledBytes = Math.min(...expected);
  if (expected.length < minStalled || arrivedBytes === 0) return undefined;
  // Size cannot be the cause if the body is shorter than the headers, or clearly shorter than a response that arrived.
  if (stalledBytes < HEADER_BYTES || stalledBytes <= arrivedBytes - HEADER_BYTES) return undefined;
  if (!isExplainedBySize(exchanges, hung)) return undefined;
  return { lost: hung, arrivedBytes, stalledBytes };
}
