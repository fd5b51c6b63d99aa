import type { LookupFunction } from 'node:net';
import { type Dispatcher, Pool } from 'undici';
import type { Limits } from '../../../cluster-file/cluster.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import { oncePer } from '../../../model/once.js';
import { connectorTo } from './connectors.js';
import { sharedLookup } from './dns-cache.js';
import type { HttpTarget } from './http-target.js';

const MAX_HEADER_BYTES = 64 * 1024;
/** Shorter than what common servers keep a connection for, so that we end an idle one before they do. */
const KEEP_ALIVE_MS = 2_000;

/** Connections to one place each, through the declared proxy or none: those of the environment do not count by themselves. */
export class Dispatchers {
  readonly #pools = new Map<string, Promise<Dispatcher>>();
  readonly #retired = new Set<Promise<Dispatcher>>();
  readonly #lookup: LookupFunction = sharedLookup();

  constructor(readonly limits: Limits) {}

  /** The shared pool of a place. @throws where a file of its TLS settings cannot be read */
  pool(place: HttpTarget): Promise<Dispatcher> {
    const key = keyOf(place);
    const known = this.#pools.get(key);
    if (known) return known;
    const made = this.#open(place, this.limits.perNode);
    this.#pools.set(key, made);
    return made;
  }

  /**
   * From now on a place is asked over new connections; what is under way goes on. Released nodes close a connection after an answer that
   * told of an unhandled error, without saying so: whoever came next on it would be told of a node that drops connections.
   */
  retire(place: HttpTarget): void {
    const key = keyOf(place);
    const pool = this.#pools.get(key);
    if (!pool) return;
    this.#pools.delete(key);
    this.#retired.add(pool);
  }

  /** A connection of its own, from that address of this machine where one is given; whoever asks for it closes it. */
  single(place: HttpTarget, localAddress?: string): Promise<Dispatcher> {
    return this.#open(place, 1, localAddress);
  }

  /** Ends every connection at once. */
  async close(): Promise<void> {
    const pools = await Promise.allSettled([...this.#pools.values(), ...this.#retired]);
    await Promise.all(pools.map((pool) => (pool.status === 'fulfilled' ? pool.value.destroy() : undefined)));
  }

  async #open(place: HttpTarget, connections: number, localAddress?: string): Promise<Dispatcher> {
    // Whom requests are handed to: the place, or the proxy that stands for it.
    const origin = place.route?.kind === 'forward' ? place.route.proxy.url : place.url.origin;
    return new Pool(origin, {
      connections,
      ...omitUndefined({ localAddress }),
      pipelining: 1,
      maxHeaderSize: MAX_HEADER_BYTES,
      // Each request has its own timer for the headers.
      headersTimeout: 0,
      bodyTimeout: this.limits.bodyTimeoutMs,
      keepAliveTimeout: KEEP_ALIVE_MS,
      keepAliveMaxTimeout: KEEP_ALIVE_MS,
      connect: await connectorTo(place, this.limits, this.#lookup),
    });
  }
}

const keyOf = oncePer((place: HttpTarget): string => JSON.stringify([place.url.origin, place.host, place.tls]));
