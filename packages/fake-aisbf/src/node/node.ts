import type { CacheManager } from './cache-manager.js';
import type { NodeConfig, ProviderConfig } from './config.js';
import type { NodeDatabase } from './database.js';
import { SimulatedEventLoopBlock } from './gate.js';
import { LoginFailures } from './login-failures.js';
import { ResponseSwapper } from './mixed-responses.js';
import type { FakeNodeOptions } from './options.js';
import { ProviderLocks } from './provider-locks.js';
import type { ErrorTracking } from './provider-state.js';
import type { QuirkOrFaultId } from './quirks.js';
import { RequestWindows } from './rate-limit.js';
import type { ResponseCache } from './response-cache.js';
import type { UpstreamClient } from './upstream-client.js';
import { UserHandlers } from './user-handlers.js';

export interface FakeNode {
  readonly options: FakeNodeOptions;
  readonly config: NodeConfig;
  readonly quirks: ReadonlySet<QuirkOrFaultId>;
  readonly database: NodeDatabase;
  /** Holds the states of providers, such as cooldowns. */
  readonly cache: CacheManager;
  readonly responses: ResponseCache;
  readonly upstream: UpstreamClient;
  readonly log: (line: string) => void;
  readonly gate: SimulatedEventLoopBlock;
  readonly users: UserHandlers;
  readonly mixed: ResponseSwapper;
  readonly loginFailures: LoginFailures;
  /** For each rotation: the next round-robin position among its models with the top weight. */
  readonly roundRobin: Map<string, number>;
  /** The failure count and cooldown of each global provider, by its id. */
  readonly tracking: Map<string, ErrorTracking>;
  readonly locks: ProviderLocks;
  /** The recent calls that named a provider directly. */
  readonly directCalls: RequestWindows;
  /** The choices of autoselects, cached for an hour. */
  readonly selections: Map<string, { readonly id: string; readonly until: number }>;
  /** The context of each long chat with an autoselect, by its opening. */
  readonly conversations: Map<string, { readonly texts: readonly string[]; readonly choice: string | undefined; readonly until: number }>;
}

type NodeDependencies = Pick<FakeNode, 'options' | 'config' | 'quirks' | 'database' | 'cache' | 'responses' | 'upstream' | 'log'>;

/** @param lockFile without it, a lock of a provider ends with the node */
export function makeNode(dependencies: NodeDependencies, lockFile?: string): FakeNode {
  return {
    ...dependencies,
    gate: new SimulatedEventLoopBlock(),
    users: new UserHandlers(dependencies.database),
    mixed: new ResponseSwapper(),
    loginFailures: new LoginFailures(),
    roundRobin: new Map(),
    tracking: new Map(),
    locks: new ProviderLocks(dependencies.log, lockFile),
    directCalls: new RequestWindows(),
    selections: new Map(),
    conversations: new Map(),
  };
}

export function failureCounterOf(node: FakeNode, providerId: string): ErrorTracking {
  const existing = node.tracking.get(providerId);
  if (existing) return existing;
  const fresh: ErrorTracking = { failures: 0, disabledUntil: null };
  node.tracking.set(providerId, fresh);
  return fresh;
}

/** Splits a name such as `provider/model` or `rotation/id` at the first separator. Returns undefined if there is none. */
export function splitModel(node: FakeNode, model: string): readonly [kind: string, rest: string] | undefined {
  const separator = model.search(node.options.contract === 'playbook' ? /[/:]/ : /\//);
  return separator < 0 ? undefined : [model.slice(0, separator), model.slice(separator + 1)];
}

export const providerIds = (node: FakeNode): readonly string[] => [...node.config.providers.keys()];

export const endpointOf = (config: ProviderConfig | undefined): string => config?.endpoint ?? '';
