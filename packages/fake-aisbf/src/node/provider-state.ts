import type { CacheManager } from './cache-manager.js';
import type { NodeDatabase } from './database.js';
import type { LockedProvider, ProviderLocks } from './provider-locks.js';
import type { QuirkOrFaultId } from './quirks.js';
import { isAboutRequest, isDenial, statusOf } from './upstream-error.js';

/** Failures of one provider as this process counts them. */
export interface ErrorTracking {
  failures: number;
  /** Unix seconds. */
  disabledUntil: number | null;
}

const TEN_YEARS_SECONDS = 10 * 365 * 24 * 3600;
const FAILURES_BEFORE_COOLDOWN = 3;
/** The cache entry of a cooldown outlives the cooldown by this long. */
const CACHE_MARGIN_SECONDS = 60;

export type DisabledReason =
  { readonly kind: 'manual' } | { readonly kind: 'locked' } | { readonly kind: 'cooldown' | 'usage-limit'; readonly secondsLeft: number };

export interface ProviderStateParts extends LockedProvider {
  readonly cooldownSeconds: number;
  readonly tracking: ErrorTracking;
  readonly cache: CacheManager;
  readonly database: NodeDatabase;
  readonly locks: ProviderLocks;
  readonly quirks: ReadonlySet<QuirkOrFaultId>;
  readonly log: (line: string) => void;
}

/** A cache or database failure must not fail the request. */
async function orElse<T>(promise: Promise<T>, fallback: T): Promise<T> {
  try {
    return await promise;
  } catch {
    return fallback;
  }
}

const manualKey = (userId: number | null, id: string): string => `aisbf:provider_manual_disabled:${userId ?? 'global'}:${id}`;
const disabledKey = (userId: number | null, id: string): string =>
  `aisbf:provider_disabled:${userId === null ? '' : `user:${userId}:`}${id}`;

export const endCooldown = (cache: CacheManager, userId: number | null, id: string): Promise<void> =>
  orElse(cache.delete(disabledKey(userId, id)), undefined);

export async function isDisabledInSharedCache(
  cache: CacheManager,
  database: NodeDatabase,
  userId: number | null,
  id: string,
): Promise<boolean> {
  const manual = await orElse(cache.get(manualKey(userId, id)), undefined);
  if (manual === true) return true;
  if (manual === undefined && (await orElse(database.manuallyDisabled(userId, id), false))) return true;
  // Only the cooldown of the global provider with this id is read here, even for a user's provider.
  const globalUserId = null;
  const until = await orElse(cache.get(disabledKey(globalUserId, id)), undefined);
  return typeof until === 'number' && until > Date.now() / 1000;
}

/** Tracks whether a provider is disabled: manually, by a lock, by a cooldown after failures, or by a usage limit. It is loaded for each request. */
export class ProviderState {
  private constructor(
    private readonly parts: ProviderStateParts,
    private readonly isManuallyDisabled: boolean,
    private readonly usageLimitUntil: number | undefined,
  ) {}

  static async load(parts: ProviderStateParts): Promise<ProviderState> {
    const { cache, database, providerId, userId, tracking } = parts;
    const until = await orElse(cache.get(disabledKey(userId, providerId)), undefined);
    if (typeof until === 'number' && until > Date.now() / 1000) tracking.disabledUntil = until;
    let manual = await orElse(cache.get(manualKey(userId, providerId)), undefined);
    if (manual === undefined) {
      manual = await orElse(database.manuallyDisabled(userId, providerId), false);
      await orElse(cache.set(manualKey(userId, providerId), manual === true, TEN_YEARS_SECONDS), undefined);
    }
    const usageUntil = await orElse(database.usageDisabledUntil(userId, providerId), undefined);
    // A release with switches in its rotations still copies the flag to the cache, but ignores it.
    return new ProviderState(parts, manual === true && !parts.quirks.has('switches-per-rotation'), usageUntil);
  }

  disabledReason(): DisabledReason | undefined {
    const now = Date.now() / 1000;
    if (this.parts.locks.holds(this.parts)) return { kind: 'locked' };
    if (this.isManuallyDisabled) return { kind: 'manual' };
    const { disabledUntil } = this.parts.tracking;
    if (disabledUntil !== null && disabledUntil > now) return { kind: 'cooldown', secondsLeft: Math.floor(disabledUntil - now) };
    if (disabledUntil !== null) {
      // The count starts anew after a cooldown. Otherwise the next failure would disable the provider in the middle of a rotation.
      this.parts.tracking.disabledUntil = null;
      this.parts.tracking.failures = 0;
    }
    if (this.usageLimitUntil !== undefined && this.usageLimitUntil > now)
      return { kind: 'usage-limit', secondsLeft: Math.floor(this.usageLimitUntil - now) };
    return undefined;
  }

  /** Returns the provider's status in the listings of health. */
  health(): 'ok' | 'unavailable' | 'needs_reauth' {
    const reason = this.disabledReason();
    if (reason === undefined) return 'ok';
    return reason.kind === 'locked' ? 'needs_reauth' : 'unavailable';
  }

  /** Whether the release leaves this error out of the count, as one that the request or the key has caused. */
  excuses(error: unknown): boolean {
    return this.parts.quirks.has('rejections-not-counted') && (isDenial(error) || isAboutRequest(statusOf(error)));
  }

  /** Locks the provider after a denial. That ends its cooldown, and resets its count. */
  async lock(denial: unknown): Promise<void> {
    this.parts.locks.lock(this.parts, statusOf(denial) ?? null);
    this.parts.tracking.failures = 0;
    if (this.parts.tracking.disabledUntil !== null) await this.endOwnCooldown();
  }

  /** Once the count has reached the threshold, every failure starts a new cooldown. */
  async recordFailure(): Promise<void> {
    this.parts.tracking.failures += 1;
    this.parts.log(`=== PROVIDER FAILURE RECORDED ===\nProvider: ${this.parts.providerId}`);
    if (this.parts.tracking.failures >= FAILURES_BEFORE_COOLDOWN) await this.disableFor(this.parts.cooldownSeconds);
  }

  async recordSuccess(): Promise<void> {
    this.parts.tracking.failures = 0;
    this.parts.locks.end(this.parts);
    await this.endOwnCooldown();
  }

  /** Starts a cooldown in this process, and shares it with other nodes through the cache. */
  async disableFor(seconds: number): Promise<void> {
    const until = Date.now() / 1000 + seconds;
    this.parts.tracking.disabledUntil = until;
    const ttlSeconds = Math.max(1, Math.floor(seconds)) + CACHE_MARGIN_SECONDS;
    await orElse(this.parts.cache.set(this.key, until, ttlSeconds), undefined);
  }

  private endOwnCooldown(): Promise<void> {
    this.parts.tracking.disabledUntil = null;
    return endCooldown(this.parts.cache, this.parts.userId, this.parts.providerId);
  }

  private get key(): string {
    return disabledKey(this.parts.userId, this.parts.providerId);
  }
}
