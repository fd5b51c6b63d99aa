import { randomUUID } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { partition } from 'es-toolkit';
import type { Redis } from 'ioredis';
import type { StoreWatch } from '../../../model/observation.js';
import { describeThrown } from '../error-codes.js';
import { EventLoopStalls } from './event-loop-stalls.js';
import { readRedisInfo } from './redis-info.js';
import { classifyStoreError } from './store-outcome.js';
import { withStoreTimeout } from './with-timeout.js';

const MIN_INTERVAL_MS = 100;
/** The interval grows to the age of the watch divided by this number, so long runs sample less often. */
const AGE_PER_INTERVAL = 200;
const MAX_INTERVAL_MS = 1_000;
/** A reply that takes this long is recorded individually. */
const MIN_RECORDED_REPLY_MS = 100;
const MAX_LATE_REPLIES = 200;
const MAX_SAMPLES = 600;
const MAX_LOST_KEYS = 20;
const MAX_ERROR_MESSAGES = 5;
const CANARIES_PER_PREFIX = 2;
/** Canary keys expire after this time, in case they cannot be deleted. */
export const CANARY_SECONDS = 600;
/** A canary key is rewritten long before it expires. */
const RENEWED_AFTER_MS = (CANARY_SECONDS * 1_000) / 2;
/** TTL returns this for a missing key. */
const TTL_OF_MISSING_KEY = -2;
/** Every nth sample writes a key, because writes may fail or wait while reads work. */
const SAMPLES_PER_WRITE = 5;

interface Canary {
  readonly key: string;
  /** Undefined while the key still has to be written. */
  writtenMs?: number | undefined;
}

type Sample = NonNullable<StoreWatch['looks']>[number];

/** A reply of a pipeline. */
type Reply = readonly [error: Error | null, value?: unknown];

/**
 * Samples Redis over a separate connection throughout a run. It measures how long small commands take, whether writes are accepted, and
 * whether its canary keys survive, which nobody has a reason to delete.
 */
export class RedisWatch {
  readonly #began = performance.now();
  readonly #stop = new AbortController();
  readonly #stalls = new EventLoopStalls();
  readonly #tookMs: number[] = [];
  readonly #late: StoreWatch['late'][number][] = [];
  readonly #samples: Sample[] = [];
  readonly #errorMessages = new Set<string>();
  readonly #denied = new Set<string>();
  readonly #goneAfterMs: number[] = [];
  #canaries: readonly Canary[] = [];
  /** This key is rewritten often to test writes, so it shows nothing about lost keys. */
  #scratch: Canary | undefined;
  #sampleCount = 0;
  #writesTried = 0;
  #writesRejected = 0;
  #written = 0;
  #gone = 0;
  #lostConnections = 0;
  readonly #connectionErrors = new Set<string>();
  #lastReportMs = 0;
  #firstInfo: Readonly<Record<string, string>> | undefined;
  #client: Redis | undefined;
  /** Ends the pause before the next sample. */
  #wake = new AbortController();
  #working: Promise<void> = Promise.resolve();

  /** @param connect opens a new connection on each call */
  constructor(
    readonly connect: () => Promise<Redis>,
    readonly timeoutMs: number,
  ) {}

  /** Takes the first sample, and then keeps sampling until `close`. @throws if Redis does not reply */
  async start(): Promise<void> {
    this.#client = await this.connect();
    this.#firstInfo = await this.#readInfo();
    await this.#sample(this.#client);
    this.#working = this.#keepSampling();
  }

  /** Keeps canary keys under these prefixes from now on. They are written at once: before the first chat leaves an entry. */
  keepCanaries(prefixes: readonly string[]): void {
    // New keys would take the place of those that must still be deleted.
    if (this.#canaries.length > 0) return;
    const newCanary = (prefix: string): Canary => ({ key: `${prefix}aisbf-check:canary:${randomUUID()}` });
    this.#canaries = prefixes.flatMap((prefix) => Array.from({ length: CANARIES_PER_PREFIX }, () => newCanary(prefix)));
    [this.#scratch] = prefixes.map(newCanary);
    if (prefixes.length > 0) this.#wake.abort();
  }

  /** Returns the measurements so far. It first waits until `afterMs` have passed since the previous call. */
  async report(afterMs: number, signal: AbortSignal): Promise<StoreWatch> {
    const waitMs = this.#lastReportMs + afterMs - this.#age();
    if (waitMs > 0) await sleep(waitMs, undefined, { signal }).catch(() => undefined);
    this.#lastReportMs = this.#age();
    const now = this.#firstInfo === undefined ? undefined : await this.#readInfo();
    const sorted = this.#tookMs.toSorted((a, b) => a - b);
    return {
      forMs: Math.round(this.#age()),
      replies: sorted.length,
      medianMs: Math.round(sorted[Math.floor(sorted.length / 2)] ?? 0),
      late: [...this.#late],
      ...(this.#late.length > 0 || this.#samples.some(([, , , failed]) => failed) ? { looks: [...this.#samples] } : {}),
      lost: { times: this.#lostConnections, words: [...this.#connectionErrors] },
      writes: { tried: this.#writesTried, refused: this.#writesRejected, words: [...this.#errorMessages] },
      denied: [...this.#denied],
      canaries: { written: this.#written, gone: this.#gone, goneAfterMs: [...this.#goneAfterMs] },
      ...(this.#firstInfo === undefined || now === undefined ? {} : { said: { before: this.#firstInfo, now } }),
    };
  }

  get canaryKeys(): readonly string[] {
    return [...this.#canaries, this.#scratch].flatMap((canary) => canary?.key ?? []);
  }

  /** Stops sampling and deletes the canary keys. Returns the reason if they could not be deleted. */
  async close(): Promise<string | undefined> {
    this.#stop.abort();
    this.#wake.abort();
    this.#stalls.stop();
    await this.#working;
    try {
      if ([...this.#canaries, this.#scratch].every((canary) => canary?.writtenMs === undefined)) return undefined;
      if (this.#client === undefined || this.#client.status === 'end') this.#client = await this.connect();
      await withStoreTimeout(this.timeoutMs, this.#client.del(...this.canaryKeys), 'deleting the canary keys');
      return undefined;
    } catch (error) {
      return describeThrown(error);
    } finally {
      this.#client?.disconnect();
    }
  }

  #age(): number {
    return performance.now() - this.#began;
  }

  async #keepSampling(): Promise<void> {
    const { signal } = this.#stop;
    while (!signal.aborted) {
      const everyMs = Math.min(MAX_INTERVAL_MS, Math.max(MIN_INTERVAL_MS, this.#age() / AGE_PER_INTERVAL));
      this.#wake = new AbortController();
      await sleep(everyMs, undefined, { signal: this.#wake.signal }).catch(() => undefined);
      if (signal.aborted) return;
      this.#sampleCount++;
      const sentMs = this.#age();
      const kind = this.#nextKind();
      try {
        this.#client ??= await this.connect();
        this.#recordSample(sentMs, kind, await this.#sample(this.#client));
      } catch (error) {
        if (signal.aborted) return;
        this.#recordNoReply(error);
        this.#recordSample(sentMs, kind, [error]);
        this.#client?.disconnect();
        this.#client = undefined;
      }
    }
  }

  #nextKind(): Sample[2] {
    if (this.#canaries.length === 0 || this.#denied.has('SET')) return 'pings';
    return this.#dueKeys().toWrite.length > 0 ? 'writes' : 'reads';
  }

  /** Returns the keys that the next sample writes, and those that it looks up. */
  #dueKeys(): { readonly toWrite: readonly Canary[]; readonly toFind: readonly Canary[] } {
    if (this.#denied.has('SET')) return { toWrite: [], toFind: [] };
    const [toWrite, toFind] = partition(
      this.#canaries,
      ({ writtenMs }) => writtenMs === undefined || this.#age() - writtenMs > RENEWED_AFTER_MS,
    );
    const isWritesTurn = toWrite.length === 0 && this.#sampleCount % SAMPLES_PER_WRITE === 0;
    return isWritesTurn && this.#scratch !== undefined ? { toWrite: [this.#scratch], toFind: [] } : { toWrite, toFind };
  }

  /** Records a sample. Missing permissions and failures of this machine do not count as failures of Redis. */
  #recordSample(sentMs: number, kind: Sample[2], errors: readonly unknown[]): void {
    const failed = errors.some((error) => !['store-denied', 'store-rejected', 'observer'].includes(classifyStoreError(error)));
    if (this.#samples.length < MAX_SAMPLES) this.#samples.push([Math.round(sentMs), Math.round(this.#age() - sentMs), kind, failed]);
  }

  /** Records a sample without a reply. A time-out counts as a late reply, and a failure of this machine is ignored. */
  #recordNoReply(error: unknown): void {
    const errorClass = classifyStoreError(error);
    if (errorClass === 'store-timeout') {
      this.#recordLatency(this.#age() - this.timeoutMs, this.timeoutMs, this.#stalls.takeLongestMs());
      return;
    }
    if (errorClass === 'observer') return;
    this.#lostConnections++;
    if (this.#connectionErrors.size < MAX_ERROR_MESSAGES) this.#connectionErrors.add(describeThrown(error));
  }

  /** Makes one round trip, and returns the errors among its replies. @throws if no reply came */
  async #sample(client: Redis): Promise<readonly Error[]> {
    const { toWrite, toFind } = this.#dueKeys();
    const pipeline = client.pipeline().ping();
    for (const { key } of toWrite) pipeline.set(key, 'canary of aisbf-check', 'EX', CANARY_SECONDS);
    for (const { key } of toFind) pipeline.ttl(key);
    this.#stalls.takeLongestMs();
    const sentMs = this.#age();
    const replies: readonly Reply[] = (await withStoreTimeout(this.timeoutMs, pipeline.exec(), 'a look at Redis')) ?? [];
    const tookMs = this.#age() - sentMs;
    const [ping, ...others] = replies;
    const lost = replies.find(([error]) => error !== null && ['store-timeout', 'store-refused'].includes(classifyStoreError(error)))?.[0];
    if (lost) throw lost;
    this.#recordLatency(sentMs, tookMs, this.#stalls.takeLongestMs());
    // A server that cannot save to disk rejects PING as well.
    if (ping?.[0]) this.#recordRejection(ping[0], 'PING');
    for (const [index, canary] of toWrite.entries()) this.#recordWrite(canary, others[index]?.[0] ?? undefined);
    for (const [index, canary] of toFind.entries()) this.#recordLookup(canary, others[toWrite.length + index]);
    return replies.flatMap(([error]) => error ?? []);
  }

  #recordLatency(sentMs: number, tookMs: number, blockedMs: number): void {
    this.#tookMs.push(tookMs);
    if (tookMs < MIN_RECORDED_REPLY_MS || this.#late.length >= MAX_LATE_REPLIES) return;
    this.#late.push({ sentMs: Math.round(sentMs), tookMs: Math.round(tookMs), blockedMs: Math.round(blockedMs) });
  }

  #recordWrite(canary: Canary, error: Error | undefined): void {
    this.#writesTried++;
    if (error === undefined) {
      if (canary !== this.#scratch) this.#written++;
      canary.writtenMs = this.#age();
      return;
    }
    if (canary !== this.#scratch) canary.writtenMs = undefined;
    if (this.#recordRejection(error, 'SET')) this.#writesRejected++;
  }

  #recordLookup(canary: Canary, reply: Reply | undefined): void {
    if (reply === undefined || reply[0] || reply[1] !== TTL_OF_MISSING_KEY || canary.writtenMs === undefined) return;
    this.#gone++;
    if (this.#goneAfterMs.length < MAX_LOST_KEYS) this.#goneAfterMs.push(Math.round(this.#age() - canary.writtenMs));
    canary.writtenMs = undefined;
  }

  /** Records an error reply. Returns false if the account merely lacks the permission, which says nothing about Redis. */
  #recordRejection(error: Error, command: string): boolean {
    if (classifyStoreError(error) === 'store-denied') {
      this.#denied.add(command);
      return false;
    }
    if (this.#errorMessages.size < MAX_ERROR_MESSAGES) this.#errorMessages.add(describeThrown(error));
    return true;
  }

  async #readInfo(): Promise<Readonly<Record<string, string>> | undefined> {
    try {
      return this.#client === undefined ? undefined : await readRedisInfo(this.#client);
    } catch (error) {
      if (error instanceof Error && classifyStoreError(error) === 'store-denied') this.#denied.add('INFO');
      return undefined;
    }
  }
}
