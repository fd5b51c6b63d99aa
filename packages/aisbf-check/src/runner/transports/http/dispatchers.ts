import type { LookupFunction } from 'node:net';
import { type Dispatcher, Pool } from 'undici';
import type { Limits } from '../../../cluster-file/cluster.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import { memoizePerObject } from '../../../model/once.js';
import { connectorTo } from './connectors.js';
import { createCachedDnsLookup } from './dns-cache.js';
import type { HttpTarget } from './http-target.js';

const MAX_HEADER_BYTES = 64 * 1024;
/** This is shorter than the keep-alive time of common servers, so this side closes an idle connection first. */
const KEEP_ALIVE_MS = 2_000;

/** Keeps one undici connection pool per target. It uses only the proxy in the target's settings, and ignores variables such as HTTP_PROXY. */
export class Dispatchers {
  readonly #pools = new Map<string, Promise<Dispatcher>>();
  readonly #retired = new Set<Promise<Dispatcher>>();
  readonly #lookup: LookupFunction = createCachedDnsLookup();

  constructor(readonly limits: Limits) {}

  /** Returns the shared pool of a target. @throws if a file of its TLS settings cannot be read */
  pool(target: HttpTarget): Promise<Dispatcher> {
    const key = keyOf(target);
    const existing = this.#pools.get(key);
    if (existing) return existing;
    const pool = this.#open(target, this.limits.perNode);
    this.#pools.set(key, pool);
    return pool;
  }

  /**
   * Makes later requests to a target use new connections; requests in flight continue. After an unhandled error, an AISBF node closes the
   * connection without announcing it. Reusing that connection would make the node look as if it dropped connections.
   */
  retire(target: HttpTarget): void {
    const key = keyOf(target);
    const pool = this.#pools.get(key);
    if (!pool) return;
    this.#pools.delete(key);
    this.#retired.add(pool);
  }

  /** Opens a separate connection, optionally from a given local address. The caller must close it. */
  single(target: HttpTarget, localAddress?: string): Promise<Dispatcher> {
    return this.#open(target, 1, localAddress);
  }

  async close(): Promise<void> {
    const pools = await Promise.allSettled([...this.#pools.values(), ...this.#retired]);
    await Promise.all(pools.map((pool) => (pool.status === 'fulfilled' ? pool.value.destroy() : undefined)));
  }

  async #open(target: HttpTarget, connections: number, localAddress?: string): Promise<Dispatcher> {
    // A forwarding proxy receives the requests in place of the target.
    const origin = target.route?.kind === 'forward' ? target.route.proxy.url : target.url.origin;
    return new Pool(origin, {
      connections,
      ...omitUndefined({ localAddress }),
      allowH2: false,
      pipelining: 1,
      maxHeaderSize: MAX_HEADER_BYTES,
      // Each request has its own timer for the headers.
      headersTimeout: 0,
      bodyTimeout: this.limits.bodyTimeoutMs,
      keepAliveTimeout: KEEP_ALIVE_MS,
      keepAliveMaxTimeout: KEEP_ALIVE_MS,
      connect: await connectorTo(target, this.limits, this.#lookup),
    });
  }
}

const keyOf = memoizePerObject((target: HttpTarget): string => JSON.stringify([target.url.origin, target.host, target.tls]));
