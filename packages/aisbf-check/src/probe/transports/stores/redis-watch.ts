import { randomUUID } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { partition } from 'es-toolkit';
import type { Redis } from 'ioredis';
import type { StoreWatch } from '../../../model/observation.js';
import { wordsOf } from '../error-codes.js';
import { OwnPauses } from './event-loop-stalls.js';
import { askRedis } from './redis-info.js';
import { classifyStoreError } from './store-outcome.js';
import { within } from './with-timeout.js';

const EVERY_MS = 100;
/** Longer runs look less often: so many looks in the first minute, and about as many in each hour after it. */
const LONG_RUN_SHARE = 200;
const SLOWEST_EVERY_MS = 1_000;
/** What is worth a line of its own in the record. */
const LATE_MS = 100;
const MAX_LINES = 200;
const MAX_LOOKS = 600;
const MAX_GONE = 20;
const MAX_WORDS = 5;
const CANARIES = 2;
/** Canary keys expire by themselves where they cannot be deleted. */
export const CANARY_SECONDS = 600;
/** A canary is written anew long before it expires. */
const RENEWED_AFTER_MS = (CANARY_SECONDS * 1_000) / 2;
const GONE = -2;
/** One look in so many writes a key again: writes alone may fail or wait. */
const WRITE_EVERY = 5;

interface Canary {
  readonly key: string;
  /** Undefined: it has to be written. */
  writtenMs?: number | undefined;
}

type Look = NonNullable<StoreWatch['looks']>[number];

/** A reply of a pipeline. */
type Reply = readonly [error: Error | null, value?: unknown];

/**
 * Sends small commands over a connection of its own while a run goes on: how long they take, whether writes are accepted, and whether keys
 * stay that nobody has a reason to delete.
 */
export class RedisWatch {
  readonly #began = performance.now();
  readonly #stop = new AbortController();
  readonly #ownPauses = new OwnPauses();
  readonly #tookMs: number[] = [];
  readonly #late: StoreWatch['late'][number][] = [];
  readonly #looks: Look[] = [];
  readonly #words = new Set<string>();
  readonly #denied = new Set<string>();
  readonly #goneAfterMs: number[] = [];
  #canaries: readonly Canary[] = [];
  /** Written again and again, so it shows nothing about keys that stay. */
  #scratch: Canary | undefined;
  #turn = 0;
  #tried = 0;
  #refused = 0;
  #written = 0;
  #gone = 0;
  #lost = 0;
  readonly #lostWords = new Set<string>();
  #lookedMs = 0;
  #before: Readonly<Record<string, string>> | undefined;
  #client: Redis | undefined;
  /** Ends the pause before the next look. */
  #wake = new AbortController();
  #working: Promise<void> = Promise.resolve();

  /** @param connect a new connection each time */
  constructor(
    readonly connect: () => Promise<Redis>,
    readonly timeoutMs: number,
  ) {}

  /** Looks once, then again and again until it is closed. @throws where Redis gives no reply */
  async start(): Promise<void> {
    this.#client = await this.connect();
    this.#before = await this.#said();
    await this.#look(this.#client);
    this.#working = this.#goOn();
  }

  /** Keeps canary keys under these prefixes from now on. They are written at once: before the first chat leaves an entry. */
  keepCanaries(prefixes: readonly string[]): void {
    // New keys would take the place of those that must still be deleted.
    if (this.#canaries.length > 0) return;
    const under = (prefix: string): Canary => ({ key: `${prefix}aisbf-check:canary:${randomUUID()}` });
    this.#canaries = prefixes.flatMap((prefix) => Array.from({ length: CANARIES }, () => under(prefix)));
    [this.#scratch] = prefixes.map(under);
    if (prefixes.length > 0) this.#wake.abort();
  }

  /** What was seen, at the earliest so long after the last time. */
  async seen(afterMs: number, signal: AbortSignal): Promise<StoreWatch> {
    const waitMs = this.#lookedMs + afterMs - this.#age();
    if (waitMs > 0) await sleep(waitMs, undefined, { signal }).catch(() => undefined);
    this.#lookedMs = this.#age();
    const now = this.#before === undefined ? undefined : await this.#said();
    const sorted = this.#tookMs.toSorted((a, b) => a - b);
    return {
      forMs: Math.round(this.#age()),
      replies: sorted.length,
      medianMs: Math.round(sorted[Math.floor(sorted.length / 2)] ?? 0),
      late: [...this.#late],
      ...(this.#late.length > 0 || this.#looks.some(([, , , failed]) => failed) ? { looks: [...this.#looks] } : {}),
      lost: { times: this.#lost, words: [...this.#lostWords] },
      writes: { tried: this.#tried, refused: this.#refused, words: [...this.#words] },
      denied: [...this.#denied],
      canaries: { written: this.#written, gone: this.#gone, goneAfterMs: [...this.#goneAfterMs] },
      ...(this.#before === undefined || now === undefined ? {} : { said: { before: this.#before, now } }),
    };
  }

  get canaryKeys(): readonly string[] {
    return [...this.#canaries, this.#scratch].flatMap((canary) => canary?.key ?? []);
  }

  /** Ends it, and deletes the canary keys. @returns why they could not be deleted */
  async close(): Promise<string | undefined> {
    this.#stop.abort();
    this.#wake.abort();
    this.#ownPauses.stop();
    await this.#working;
    try {
      if ([...this.#canaries, this.#scratch].every((canary) => canary?.writtenMs === undefined)) return undefined;
      if (this.#client === undefined || this.#client.status === 'end') this.#client = await this.connect();
      await within(this.timeoutMs, this.#client.del(...this.canaryKeys), 'deleting the canary keys');
      return undefined;
    } catch (error) {
      return wordsOf(error);
    } finally {
      this.#client?.disconnect();
    }
  }

  #age(): number {
    return performance.now() - this.#began;
  }

  async #goOn(): Promise<void> {
    const { signal } = this.#stop;
    while (!signal.aborted) {
      const everyMs = Math.min(SLOWEST_EVERY_MS, Math.max(EVERY_MS, this.#age() / LONG_RUN_SHARE));
      this.#wake = new AbortController();
      await sleep(everyMs, undefined, { signal: this.#wake.signal }).catch(() => undefined);
      if (signal.aborted) return;
      this.#turn++;
      const [sentMs, kind] = [this.#age(), this.#nextKind()];
      try {
        this.#client ??= await this.connect();
        this.#note(sentMs, kind, await this.#look(this.#client));
      } catch (error) {
        if (signal.aborted) return;
        this.#lostBy(error);
        this.#note(sentMs, kind, [error]);
        this.#client?.disconnect();
        this.#client = undefined;
      }
    }
  }

  #nextKind(): Look[2] {
    if (this.#canaries.length === 0 || this.#denied.has('SET')) return 'pings';
    return this.#due().toWrite.length > 0 ? 'writes' : 'reads';
  }

  /** The keys that the next look writes, and those that it looks for. */
  #due(): { readonly toWrite: readonly Canary[]; readonly toFind: readonly Canary[] } {
    if (this.#denied.has('SET')) return { toWrite: [], toFind: [] };
    const [toWrite, toFind] = partition(
      this.#canaries,
      ({ writtenMs }) => writtenMs === undefined || this.#age() - writtenMs > RENEWED_AFTER_MS,
    );
    const isWritesTurn = toWrite.length === 0 && this.#turn % WRITE_EVERY === 0;
    return isWritesTurn && this.#scratch !== undefined ? { toWrite: [this.#scratch], toFind: [] } : { toWrite, toFind };
  }

  /** What this account may not do, and a fault of this machine, are no failures of Redis. */
  #note(sentMs: number, kind: Look[2], errors: readonly unknown[]): void {
    const failed = errors.some((error) => !['store-denied', 'store-rejected', 'observer'].includes(classifyStoreError(error)));
    if (this.#looks.length < MAX_LOOKS) this.#looks.push([Math.round(sentMs), Math.round(this.#age() - sentMs), kind, failed]);
  }

  /** No reply in time is a late one; a fault of this machine is nobody's. */
  #lostBy(error: unknown): void {
    const errorClass = classifyStoreError(error);
    if (errorClass === 'store-timeout') {
      this.#took(this.#age() - this.timeoutMs, this.timeoutMs, this.#ownPauses.take());
      return;
    }
    if (errorClass === 'observer') return;
    this.#lost++;
    if (this.#lostWords.size < MAX_WORDS) this.#lostWords.add(wordsOf(error));
  }

  /** One round trip. @returns the errors among its replies @throws where no reply came */
  async #look(client: Redis): Promise<readonly Error[]> {
    const { toWrite, toFind } = this.#due();
    const pipeline = client.pipeline().ping();
    for (const { key } of toWrite) pipeline.set(key, 'canary of aisbf-check', 'EX', CANARY_SECONDS);
    for (const { key } of toFind) pipeline.ttl(key);
    this.#ownPauses.take();
    const sentMs = this.#age();
    const replies: readonly Reply[] = (await within(this.timeoutMs, pipeline.exec(), 'a look at Redis')) ?? [];
    const tookMs = this.#age() - sentMs;
    const [ping, ...others] = replies;
    const lost = replies.find(([error]) => error !== null && ['store-timeout', 'store-refused'].includes(classifyStoreError(error)))?.[0];
    if (lost) throw lost;
    this.#took(sentMs, tookMs, this.#ownPauses.take());
    // A server that cannot save says so to a PING as well.
    if (ping?.[0]) this.#refusedBy(ping[0], 'PING');
    for (const [index, canary] of toWrite.entries()) this.#wrote(canary, others[index]?.[0] ?? undefined);
    for (const [index, canary] of toFind.entries()) this.#found(canary, others[toWrite.length + index]);
    return replies.flatMap(([error]) => error ?? []);
  }

  #took(sentMs: number, tookMs: number, blockedMs: number): void {
    this.#tookMs.push(tookMs);
    if (tookMs < LATE_MS || this.#late.length >= MAX_LINES) return;
    this.#late.push({ sentMs: Math.round(sentMs), tookMs: Math.round(tookMs), blockedMs: Math.round(blockedMs) });
  }

  #wrote(canary: Canary, error: Error | undefined): void {
    this.#tried++;
    if (error === undefined) {
      if (canary !== this.#scratch) this.#written++;
      canary.writtenMs = this.#age();
      return;
    }
    if (canary !== this.#scratch) canary.writtenMs = undefined;
    if (this.#refusedBy(error, 'SET')) this.#refused++;
  }

  #found(canary: Canary, reply: Reply | undefined): void {
    if (reply === undefined || reply[0] || reply[1] !== GONE || canary.writtenMs === undefined) return;
    this.#gone++;
    if (this.#goneAfterMs.length < MAX_GONE) this.#goneAfterMs.push(Math.round(this.#age() - canary.writtenMs));
    canary.writtenMs = undefined;
  }

  /** Keeps the words of the store. @returns false where this account may not send the command, which says nothing about the store */
  #refusedBy(error: Error, command: string): boolean {
    if (classifyStoreError(error) === 'store-denied') {
      this.#denied.add(command);
      return false;
    }
    if (this.#words.size < MAX_WORDS) this.#words.add(wordsOf(error));
    return true;
  }

  async #said(): Promise<Readonly<Record<string, string>> | undefined> {
    try {
      return this.#client === undefined ? undefined : await askRedis(this.#client);
    } catch (error) {
      if (error instanceof Error && classifyStoreError(error) === 'store-denied') this.#denied.add('INFO');
      return undefined;
    }
  }
}
