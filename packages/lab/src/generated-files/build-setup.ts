import { createHash } from 'node:crypto';
import type { Endpoint } from '../components/net/endpoint.js';
import type { LabSpec, SpecAutoselect, SpecNode, SpecProvider, SpecRotation } from '../topology/spec.js';
import { routesOfNode } from '../topology/spec.js';
import type { AisbfJson, AutoselectJson, NodeSetup, ProviderJson, RotationJson, TeamSettings } from './node-files.js';

/** The default username of the dashboard account in the nodes' configuration files. */
export const DASHBOARD_ACCOUNT = 'dashboard';

export const LAB_PROVIDER_KEY = 'sk-lab-upstream';

export interface NodeSurroundings {
  /** The folder `.aisbf` in the node's HOME. */
  readonly folder: string;
  readonly port: number;
  /** The address on which the node listens. The default is loopback. */
  readonly listen?: string;
  /** The address of the TCP proxy through which this node reaches MySQL. */
  readonly mysql: Endpoint;
  /** The address of the TCP proxy through which this node reaches Redis. */
  readonly redis: Endpoint;
  /** The password of the environment's MySQL account. */
  readonly mysqlPassword: string;
  readonly globalTokens: readonly string[];
  readonly dashboardPassword: string;
}

/** Returns a provider in the form of `providers.json`, which rows of `user_providers` also use. */
export function providerJson(provider: SpecProvider): ProviderJson {
  return {
    id: provider.id,
    name: provider.id,
    endpoint: provider.endpoint,
    type: provider.type,
    api_key_required: false,
    api_key: LAB_PROVIDER_KEY,
    rate_limit: 0,
    default_error_cooldown: provider.cooldownSeconds ?? 2,
    models: [provider.model, ...(provider.otherModels ?? [])].map((name) => ({ name })),
  };
}

function rotationJson(rotation: SpecRotation): RotationJson {
  return {
    model_name: rotation.id,
    providers: rotation.members.map(({ provider, model, weight, maxTokens }) => ({
      provider_id: provider,
      models: [{ name: model, weight, ...(maxTokens !== undefined && { max_tokens: maxTokens }) }],
    })),
  };
}

function autoselectJson(autoselect: SpecAutoselect): AutoselectJson {
  return {
    model_name: autoselect.id,
    description: `The apps' ${autoselect.id}`,
    selection_model: autoselect.selectionModel,
    fallback: autoselect.fallback ?? autoselect.choices[0] ?? '',
    available_models: autoselect.choices.map((id, priority) => ({ model_id: id, description: `Requests fit for ${id}`, priority })),
  };
}

export const routeFiles = ({ providers, rotations, autoselects }: Pick<LabSpec, 'providers' | 'rotations' | 'autoselects'>) => ({
  providers: byId(providers, providerJson),
  rotations: byId(rotations, rotationJson),
  autoselects: byId(autoselects, autoselectJson),
});

function aisbfJson(spec: LabSpec, node: SpecNode, surroundings: NodeSurroundings): AisbfJson {
  const environment = spec.environments[node.environment];
  const redis = { redis_host: surroundings.redis.host, redis_port: surroundings.redis.port, redis_db: 0, redis_password: null };
  const disabled = { mode: 'disabled' };
  return {
    database: {
      type: 'mysql',
      sqlite_path: `${surroundings.folder}/aisbf.db`,
      mysql_host: surroundings.mysql.host,
      mysql_port: surroundings.mysql.port,
      mysql_user: environment.account,
      mysql_password: surroundings.mysqlPassword,
      mysql_database: environment.schema,
    },
    classify_nsfw: false,
    classify_privacy: false,
    classify_semantic: false,
    server: { host: surroundings.listen ?? '127.0.0.1', port: surroundings.port, protocol: 'http' },
    auth: { enabled: spec.authentication ?? true, tokens: surroundings.globalTokens },
    mcp: { enabled: false, autoselect_tokens: [], fullconfig_tokens: [] },
    dashboard: {
      enabled: true,
      username: spec.dashboardUsername ?? DASHBOARD_ACCOUNT,
      password: createHash('sha256').update(surroundings.dashboardPassword).digest('hex'),
    },
    cache: { type: 'redis', sqlite_path: `${surroundings.folder}/cache.db`, ...redis, redis_key_prefix: environment.cachePrefix },
    response_cache: {
      enabled: true,
      backend: 'redis',
      ttl: spec.responseTtl,
      max_memory_cache: 1000,
      ...redis,
      redis_key_prefix: environment.responsePrefix,
      sqlite_path: `${surroundings.folder}/response_cache.db`,
    },
    feature_controls: {
      nsfw_classification: disabled,
      privacy_classification: disabled,
      context_condensation: disabled,
      response_cache: { mode: 'enabled' },
      prompt_batching: disabled,
    },
    tor: { enabled: false },
    batching: { enabled: false },
    client_rate_limiting: {
      enabled: false,
      api: { requests_per_minute: 60, requests_per_hour: 1000 },
      general: { requests_per_minute: 120, requests_per_hour: 3000 },
    },
    signup: { enabled: false },
    smtp: { enabled: false },
  };
}

function byId<T extends { readonly id: string }, J>(items: readonly T[], toJson: (item: T) => J): Readonly<Record<string, J>> {
  return Object.fromEntries(items.map((item) => [item.id, toJson(item)]));
}

function withTeamSettings(aisbf: AisbfJson, settings: TeamSettings | undefined, { environment }: SpecNode): AisbfJson {
  if (settings === undefined) return aisbf;
  // The neighbouring environment is the lab's own.
  const { stores, lacksTokens = false } = environment === 'production' ? settings : {};
  // The last token is the lab's own, with which it injects faults.
  const tokens = lacksTokens ? aisbf.auth.tokens.slice(-1) : aisbf.auth.tokens;
  return {
    ...settings.sections,
    dashboard: aisbf['dashboard'],
    auth: { enabled: settings.requiresToken, tokens },
    mcp: { enabled: settings.servesMcp, autoselect_tokens: [], fullconfig_tokens: tokens },
    server: aisbf.server,
    database: { ...aisbf.database, ...stores?.database },
    cache: { ...aisbf.cache, ...stores?.cache },
    response_cache: { ...aisbf.response_cache, ...settings.responseCache, ...stores?.response_cache },
  };
}

export function buildSetup(spec: LabSpec, node: SpecNode, surroundings: NodeSurroundings): NodeSetup {
  if (spec.config !== undefined) {
    const { settings, ...files } = spec.config.byNode[node.id] ?? spec.config.shared;
    return { ...files, aisbf: withTeamSettings(aisbfJson(spec, node, surroundings), settings, node), quirks: [] };
  }
  return {
    aisbf: aisbfJson(spec, node, surroundings),
    ...routeFiles(routesOfNode(spec, node.id)),
    quirks: [],
  };
}
