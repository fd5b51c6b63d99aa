import {
  type AutoselectConfig,
  type ProviderConfig,
  parseUserAutoselect,
  parseUserProvider,
  parseUserRotation,
  type RotationConfig,
} from './config.js';
import type { NodeDatabase, UserConfigKind, UserRow } from './database.js';

type ConfigsById<T> = ReadonlyMap<string, T>;

function parseRows<T>(rows: readonly UserRow[], parse: (config: unknown) => T | undefined): ConfigsById<T> {
  const configs = new Map<string, T>();
  for (const row of rows) {
    const config = parse(row.config);
    if (config !== undefined) configs.set(row.id, config);
  }
  return configs;
}

/**
 * Imitates AISBF's "user handlers", which cache each user's providers, rotations and autoselects at first use, separately for each kind.
 * As on a real node, only a restart or the user's own reload refreshes the cache (see docs/internals/aisbf 8).
 */
export class UserHandlers {
  private readonly rows = new Map<string, Promise<readonly UserRow[]>>();

  constructor(private readonly database: NodeDatabase) {}

  async providers(userId: number): Promise<ConfigsById<ProviderConfig>> {
    return parseRows(await this.cachedRows('provider', userId), parseUserProvider);
  }

  async rotations(userId: number): Promise<ConfigsById<RotationConfig>> {
    return parseRows(await this.cachedRows('rotation', userId), parseUserRotation);
  }

  async autoselects(userId: number): Promise<ConfigsById<AutoselectConfig>> {
    return parseRows(await this.cachedRows('autoselect', userId), parseUserAutoselect);
  }

  /** Clears the user's cache entries and returns how many there were. */
  forget(userId: number): number {
    const keys = [...this.rows.keys()].filter((key) => key.endsWith(`_${userId}`));
    for (const key of keys) this.rows.delete(key);
    return keys.length;
  }

  private cachedRows(kind: UserConfigKind, userId: number): Promise<readonly UserRow[]> {
    const key = `${kind}_${userId}`;
    const cached = this.rows.get(key);
    if (cached) return cached;
    const query = this.database.userConfigs(kind, userId);
    this.rows.set(key, query);
    // A failed query is not cached.
    query.catch(() => this.rows.delete(key));
    return query;
  }
}
