/** Reads a team's AISBF files without their secrets and addresses, which the node's listings and log would show. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pick, pickBy, uniq } from 'es-toolkit';
import type { NodeConfig, NodeFiles, ProviderConfig } from '../node/config.js';
import { isObject, type Json, jsonProperty } from '../node/json.js';
import { hasPlaceholderKey, hasRejectedKey, meansNoKey, SECRET_FIELD } from '../provider-types.js';

const FAKE_KEY = 'fake-key';

/** The fake node has no client for these types. `openai` fails on the same releases as `anthropic`. */
const STUB_TYPES = new Map([
  ['anthropic', 'openai'],
  ...['google', 'runpod', 'claude', 'kiro', 'qwen'].map((type) => [type, 'kilo'] as const),
]);

function replaceSecret(name: string, value: unknown): unknown {
  if (typeof value !== 'string' || !SECRET_FIELD.test(name) || meansNoKey(value)) return value;
  return hasPlaceholderKey({ api_key: value }) ? 'YOUR_KEY' : FAKE_KEY;
}

function readFile(path: string): Json | undefined {
  if (!existsSync(path)) return undefined;
  const text = readFileSync(path, 'utf8');
  // Accepting such a file would let a test pass with a configuration that a real node cannot load.
  if (text.startsWith('\uFEFF') || text.includes('\0'))
    throw new Error(`AISBF rejects ${path}, because it is not UTF-8 without a byte order mark`);
  try {
    return JSON.parse(text, replaceSecret);
  } catch {
    // The parser's error is not attached, because it quotes the file.
    throw new Error(`${path} is not valid JSON`);
  }
}

/** The other sections consist of addresses and accounts. */
function usedSettings(settings: Json): unknown {
  const responseCache = jsonProperty(settings, 'response_cache');
  return {
    auth: { enabled: jsonProperty(jsonProperty(settings, 'auth'), 'enabled') },
    response_cache: isObject(responseCache) ? pick(responseCache, ['enabled', 'ttl', 'max_memory_cache']) : { enabled: false },
    client_rate_limiting: jsonProperty(settings, 'client_rate_limiting'),
  };
}

/** Returns `given` or `.aisbf` in it, whichever holds the files. */
export const findTeamFolder = (given: string): string | undefined =>
  [given, join(given, '.aisbf')].find((folder) => existsSync(join(folder, 'providers.json')));

/** @throws if a file is not valid JSON */
export function readTeamFiles(folder: string): NodeFiles {
  const read = (name: string): Json | undefined => readFile(join(folder, `${name}.json`));
  const settings = read('aisbf');
  return {
    aisbf: settings === undefined ? { auth: { enabled: true } } : usedSettings(settings),
    providers: read('providers'),
    rotations: read('rotations') ?? {},
    autoselect: read('autoselect') ?? {},
  };
}

function fakeProvider(provider: ProviderConfig, host: string): ProviderConfig {
  const { id, name, api_key_required } = provider;
  const stubType = hasRejectedKey(provider) ? undefined : STUB_TYPES.get(provider.type);
  const type = stubType ?? provider.type;
  // Texts and sections such as `kiro_config` hold logins, paths and addresses.
  const limits = pickBy(provider, (value) => typeof value === 'number' || typeof value === 'boolean');
  return {
    ...limits,
    ...pick(provider, ['models']),
    id,
    name,
    type,
    endpoint: `https://${host}${type === 'ollama' || type === 'coderai' ? '' : '/v1'}`,
    api_key_required,
    api_key: stubType === undefined ? provider.api_key : FAKE_KEY,
  };
}

/** Providers with equal endpoints keep equal ones, because the endpoint is part of the cache key. */
export function withFakeProviders(config: NodeConfig): NodeConfig {
  const endpoints = uniq([...config.providers.values()].map(({ endpoint }) => endpoint));
  const hostOf = ({ endpoint }: ProviderConfig): string => `provider-${endpoints.indexOf(endpoint) + 1}.invalid`;
  return { ...config, providers: new Map([...config.providers].map(([id, provider]) => [id, fakeProvider(provider, hostOf(provider))])) };
}
