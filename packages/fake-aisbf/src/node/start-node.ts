import { join } from 'node:path';
import { openCacheManager } from './cache-manager.js';
import { readNodeConfig } from './config.js';
import type { NodeDatabase, TokenOwner } from './database.js';
import { type FakeNode, makeNode } from './node.js';
import { openDatabase } from './open-database.js';
import type { FakeNodeOptions } from './options.js';
import type { QuirkOrFaultId } from './quirks.js';
import { openResponseCache } from './response-cache.js';
import { upstreamClient } from './upstream-client.js';

/** Injects the fault `keeps-tokens`: a token that was accepted once stays valid, even after its row is changed or deleted. */
export function keepingTokens<D extends Pick<NodeDatabase, 'tokenOwner'>>(database: D): D {
  const ownersByToken = new Map<string, TokenOwner>();
  return {
    ...database,
    async tokenOwner(token) {
      const owner = ownersByToken.get(token) ?? (await database.tokenOwner(token));
      if (owner !== undefined) ownersByToken.set(token, owner);
      return owner;
    },
  };
}

export interface StartOptions {
  readonly options: FakeNodeOptions;
  readonly quirks: ReadonlySet<QuirkOrFaultId>;
  /** The folder that holds `.aisbf`. */
  readonly home: string;
  readonly log: (line: string) => void;
}

/** As in real AISBF, the database and both caches silently fall back to local storage if their server is unavailable. */
export async function startNode({ options, quirks, home, log }: StartOptions): Promise<FakeNode> {
  const config = readNodeConfig(home, log);
  const [plainDatabase, cache, responses] = await Promise.all([
    openDatabase({ config, contract: options.contract, neverOpensMysql: quirks.has('mysql-unusable'), log }),
    openCacheManager(config.aisbf.cache, log, options.retryDelays),
    openResponseCache(config.aisbf.response_cache, log, options.retryDelays),
  ]);
  const database = quirks.has('keeps-tokens') ? keepingTokens(plainDatabase) : plainDatabase;
  const lockFile = quirks.has('denial-locks-provider') ? join(home, '.aisbf', 'needs_reauth.json') : undefined;
  return makeNode({ options, config, quirks, database, cache, responses, upstream: upstreamClient(options.retryDelays), log }, lockFile);
}
