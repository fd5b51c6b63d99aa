import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { z } from 'zod';
import type { JsonObject } from './json.js';

/** A provider of the global configuration has no user. */
export interface LockedProvider {
  readonly userId: number | null;
  readonly providerId: string;
  readonly apiKey: string | null | undefined;
}

const locksSchema = z.record(z.string(), z.object({ since: z.number(), fingerprint: z.string(), status: z.number().nullable() }));
type Locks = z.infer<typeof locksSchema>;

const keyOf = ({ userId, providerId }: LockedProvider): string => `${userId ?? ''}|${providerId}`;
const fingerprintOf = ({ apiKey }: LockedProvider): string =>
  createHash('sha256')
    .update(apiKey ?? '')
    .digest('hex');

/** A missing or damaged file holds no lock. */
function readLocks(file: string): Locks {
  try {
    return locksSchema.parse(JSON.parse(readFileSync(file, 'utf8')));
  } catch {
    return {};
  }
}

/** The providers that have denied a call with 401 or 403, and that this node no longer calls (docs/internals/aisbf E3). */
export class ProviderLocks {
  private readonly locks: Map<string, Locks[string]>;

  /** @param file keeps the locks across a restart */
  constructor(
    private readonly log: (line: string) => void,
    private readonly file?: string,
  ) {
    this.locks = new Map(Object.entries(file === undefined ? {} : readLocks(file)));
  }

  /** Ends the lock if the provider has another key by now. Until something asks this, `/health` still shows that lock. */
  holds(provider: LockedProvider): boolean {
    if (this.locks.get(keyOf(provider))?.fingerprint === fingerprintOf(provider)) return true;
    this.end(provider);
    return false;
  }

  lock(provider: LockedProvider, status: number | null): void {
    if (this.holds(provider)) return;
    this.locks.set(keyOf(provider), { since: Date.now() / 1000, fingerprint: fingerprintOf(provider), status });
    this.save();
    this.log(`ALERT provider_needs_reauth: provider=${provider.providerId}`);
  }

  end(provider: LockedProvider): void {
    if (this.locks.delete(keyOf(provider))) this.save();
  }

  /** Returns the body of `/health`. */
  health(): JsonObject {
    const providers = [...this.locks].map(([key, { since, status }]) => {
      const name = key.startsWith('|') ? key.slice(1) : `u${key.replace('|', ':')}`;
      return [name, { status: 'needs_reauth', since, upstream_status: status }] as const;
    });
    return providers.length === 0 ? { status: 'ok' } : { status: 'degraded', providers: Object.fromEntries(providers) };
  }

  private save(): void {
    try {
      if (this.file !== undefined) writeFileSync(this.file, JSON.stringify(Object.fromEntries(this.locks)));
    } catch {
      // A node whose folder is read-only or full keeps its locks in memory.
    }
  }
}
