import { isPlainObject } from 'es-toolkit';
import type { FileName } from '../../packages/lab/src/team-files/aisbf-config/loader-rules.js';
import { type Draw, KINDS_OF_VALUE } from './draw-values.js';

export const GLOBAL_TOKEN = 'drawn-global-token';

export interface DrawnFiles {
  readonly files: Readonly<Record<FileName, unknown>>;
  /** The `model` of a chat with each route. */
  readonly routes: readonly string[];
}

export const PROVIDER_IDS = ['alpha', 'beta', 'Café', 'eu.gateway', 'my provider', 'X_1', '42', '北京', "o'neil", 'a:b'];
const ROUTE_IDS = ['main', 'Customer Support', 'résumé', 'v1.2', 'a-b_c', '2024', 'R&D #1', '客服', 'a/b', 'fast, cheap'];
const MODEL_NAMES = ['chat', 'org/model:free', 'Big Model', 'gpt-4.1'];
const WORKING_TYPES = ['kilo', 'kilo', 'kilo', 'kilocode', 'ollama', 'ollama', 'google', 'codex', 'coderai'];
const FAILING_TYPES = ['openai', 'groq', 'anthropic', 'Kilo', 'unknown'];
const PATHS = [
  '',
  '/',
  '/v1',
  '/v1/',
  '/gateway',
  '/gateway/v1',
  '/v1/v1',
  '/v1/chat',
  '/v1/models',
  '/chat/completions',
  '/v1/chat/completions',
  '/gateway/v1/chat/completions/',
];
const OLLAMA_PATHS = ['/api', '/api/generate', '/api/chat'];
const ODD_KEYS = ['', ' ', 'YOUR_API_KEY', 'YOUR_GOOGLE_API_KEY', 'placeholder', null, 'drawn-key\n', '“drawn-key”'];
const ODD_WEIGHTS = ['10', '5', null, 0, 2.5, true, 'high'];
const MEMBER_FIELDS = ['rate_limit', 'max_request_tokens', 'max_tokens', 'context_size', 'condense_context', 'rate_limit_TPM', 'nsfw'];

function drawProvider(draw: Draw, id: string, url: string) {
  const type = draw.oneOf(draw.chance(0.07) ? FAILING_TYPES : WORKING_TYPES);
  const usualPath = type === 'ollama' || type === 'coderai' ? '' : '/v1';
  const path = draw.chance(0.3) ? draw.oneOf([...PATHS, ...(type === 'ollama' ? OLLAMA_PATHS : [])]) : usualPath;
  return {
    ...draw.fields('ProviderConfig'),
    id,
    type,
    endpoint: `${draw.chance(0.03) ? url.replace('http://', '') : url}${path}`,
    api_key: draw.chance(0.1) ? draw.oneOf(ODD_KEYS) : 'drawn-key',
    models: draw.someOf(MODEL_NAMES, draw.chance(0.1) ? 0 : 1, 2).map((name) => ({ ...draw.fields('ProviderModelConfig'), name })),
  };
}

function drawWeight(draw: Draw, usual: number): { readonly weight?: unknown } {
  if (draw.chance(0.03)) return {};
  return { weight: draw.chance(0.08) ? draw.oneOf(ODD_WEIGHTS) : usual };
}

function drawMember(draw: Draw, provider: string, names: readonly string[], weight: number) {
  if (draw.chance(0.25)) return { provider_id: provider, ...drawWeight(draw, weight), ...(draw.chance(0.5) && { models: [] }) };
  const limit = draw.chance(0.15) ? { [draw.oneOf(MEMBER_FIELDS)]: draw.oneOf([0, 1, 80, 4096, '4096', null, '']) } : {};
  return { provider_id: provider, models: [{ name: draw.oneOf(names), ...drawWeight(draw, weight), ...limit }] };
}

function drawRotation(draw: Draw, providers: readonly string[], rotations: readonly string[]) {
  const members = draw.someOf(providers, 1, 3).map((provider, index) => {
    const weight = 10 - index;
    if (draw.chance(0.1)) return drawMember(draw, 'rotation', rotations, weight);
    return drawMember(draw, draw.chance(0.04) ? `${provider}x` : provider, MODEL_NAMES, weight);
  });
  return { ...draw.fields('RotationConfig'), providers: members };
}

function drawAutoselect(draw: Draw, providers: readonly string[], rotations: readonly string[]) {
  const choices = draw.someOf([...rotations, `${draw.oneOf(providers)}/chat`, ''], 1, 2);
  return {
    ...draw.fields('AutoselectConfig'),
    selection_model: draw.oneOf([`${draw.oneOf(providers)}/chat`, draw.oneOf(rotations), 'internal', '']),
    fallback: draw.oneOf(rotations),
    available_models: choices.map((model_id) => ({ ...draw.fields('AutoselectModelInfo'), model_id })),
  };
}

/** The stores stay local, because the release runs without MySQL and Redis. */
function drawSettings(draw: Draw) {
  const { tor: _tor, ...fields } = draw.fields('AISBFConfig');
  const sections = {
    feature_controls: 'FeatureControlsConfig',
    batching: 'BatchingConfig',
    adaptive_rate_limiting: 'AdaptiveRateLimitingConfig',
  };
  const drawn = Object.entries(sections).flatMap(([key, model]) => (draw.chance(0.3) ? [[key, draw.fields(model)] as const] : []));
  const auth = { enabled: draw.oneOf([true, true, true, false, 'false']), tokens: draw.chance(0.05) ? [] : [GLOBAL_TOKEN] };
  return { ...fields, ...Object.fromEntries(drawn), ...(draw.chance(0.9) && { auth }) };
}

function objectsIn(value: unknown): readonly Record<string, unknown>[] {
  if (Array.isArray(value)) return value.flatMap(objectsIn);
  return isPlainObject(value) ? [value, ...Object.values(value).flatMap(objectsIn)] : [];
}

/** @param urlOf returns the address of the provider that has this id */
export function drawFiles(draw: Draw, urlOf: (provider: string) => string): DrawnFiles {
  const providers = draw.someOf(PROVIDER_IDS, 2, 5);
  const rotations = draw.someOf(ROUTE_IDS, 2, 4);
  const autoselects = draw.someOf(ROUTE_IDS, 1, 2);
  const byId = (ids: readonly string[], drawOne: (id: string) => unknown) => Object.fromEntries(ids.map((id) => [id, drawOne(id)]));
  const files = {
    'providers.json': { providers: byId(providers, (id) => drawProvider(draw, id, urlOf(id))) },
    'rotations.json': {
      ...(draw.chance(0.2) && { [draw.oneOf(['notifyerrors', 'notify_on_failover'])]: draw.oneOf([true, 'true', false]) }),
      rotations: byId(rotations, () => drawRotation(draw, providers, rotations)),
    },
    'autoselect.json': byId(autoselects, () => drawAutoselect(draw, providers, rotations)),
    'aisbf.json': drawSettings(draw),
  };
  if (draw.chance(0.35)) {
    const object = draw.oneOf(objectsIn(Object.values(files)).filter((fields) => Object.keys(fields).length > 0));
    object[draw.oneOf(Object.keys(object))] = structuredClone(draw.oneOf(KINDS_OF_VALUE));
  }
  const routes = [...rotations.map((id) => `rotation/${id}`), ...autoselects.map((id) => `autoselect/${id}`), `${providers[0]}/chat`];
  return { files, routes };
}
