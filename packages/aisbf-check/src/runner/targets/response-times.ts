import type { HttpRequest } from '../../model/probe-request.js';

/** A request that waits this many times longer than the slowest response is hanging, and not merely slow. */
const SLOWEST_FACTOR = 10;
/** Fewer responses say little about how slow the next one may be. */
const MIN_RESPONSES = 5;

interface Statistics {
  slowestMs: number;
  count: number;
}

/** Response times fall into these two groups. Every request that is no chat counts as a read, and reads are also grouped by endpoint. */
export const ALL_READS = 'reads';
export const ALL_CHATS = 'chats';

/** Returns a name such as `GET /health`. The query is dropped, because most probes add a random query to bypass caches. */
export const endpointOf = ({ method, path }: HttpRequest): string => `${method} ${path.split('?', 1)[0]}`;

const groupsOf = (request: HttpRequest): readonly string[] => (request.chat === undefined ? [endpointOf(request), ALL_READS] : [ALL_CHATS]);

/** Keeps the slowest response time of each group, over all targets, so that time-outs can be shortened to what this cluster needs. */
export class ResponseTimes {
  readonly #groups = new Map<string, Statistics>();

  record(request: HttpRequest, headersMs: number): void {
    for (const group of groupsOf(request)) {
      const { slowestMs = 0, count = 0 } = this.#groups.get(group) ?? {};
      this.#groups.set(group, { slowestMs: Math.max(slowestMs, headersMs), count: count + 1 });
    }
  }

  /**
   * Returns a time-out of at least `minMs` that no slow response would reach, or undefined if the group has too few responses.
   * @example `GET /health` took 5, 5, 5, 5 and 700 ms. With `minMs` 2000 the result is 7000. After only four responses it is undefined.
   */
  safeTimeoutMs(group: string, minMs: number): number | undefined {
    const { slowestMs = 0, count = 0 } = this.#groups.get(group) ?? {};
    return count < MIN_RESPONSES ? undefined : Math.max(minMs, SLOWEST_FACTOR * slowestMs);
  }
}
