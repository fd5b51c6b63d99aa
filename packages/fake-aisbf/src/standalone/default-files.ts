import type { NodeFiles } from '../node/config.js';

const MODEL = 'chat-model';
/** The provider with the highest weight is preferred. The other takes over when it fails. */
const PROVIDERS = [
  { id: 'alpha', weight: 10 },
  { id: 'beta', weight: 5 },
] as const;
const ROTATION = 'chat';
const DEFAULT_MODELS = [...PROVIDERS.map(({ id }) => `${id}/${MODEL}`), `rotation/${ROTATION}`, 'autoselect/auto'];

/** A provider with OpenAI's protocol, which released nodes can also stream from. */
const provider = (id: string, models: readonly string[]) => ({
  id,
  name: id,
  type: 'kilo',
  endpoint: `https://${id}.invalid/v1`,
  api_key_required: false,
  models: models.map((name) => ({ name })),
});

const rotation = (id: string) => ({
  model_name: id,
  providers: PROVIDERS.map(({ id: provider_id, weight }) => ({ provider_id, models: [{ name: MODEL, weight }] })),
});

const autoselect = (id: string) => ({
  model_name: id,
  description: `Requests of ${id}`,
  fallback: ROTATION,
  available_models: [{ model_id: ROTATION, description: 'Every request', priority: 0 }],
});

function split(model: string): readonly [kind: string, name: string] {
  const [, kind, name] = /^([^/]+)\/(.+)$/.exec(model) ?? [];
  if (kind === undefined || name === undefined)
    throw new Error(`Failed to add the model ${model}: it has no slash. Please write provider/model, rotation/ID or autoselect/ID.`);
  return [kind, name];
}

/**
 * The configuration files of a node with two providers, one rotation over them and one autoselect.
 * @param more additional models, as clients name them
 * @throws if a model name has no slash
 */
export function defaultFiles(more: readonly string[]): NodeFiles {
  const models = [...new Set([...DEFAULT_MODELS, ...more])].map(split);
  const named = (wanted: string): readonly string[] => models.filter(([kind]) => kind === wanted).map(([, name]) => name);
  const providers = new Set(models.map(([kind]) => kind).filter((kind) => kind !== 'rotation' && kind !== 'autoselect'));
  return {
    aisbf: { auth: { enabled: true } },
    providers: { providers: Object.fromEntries([...providers].map((id) => [id, provider(id, named(id))])) },
    rotations: { rotations: Object.fromEntries(named('rotation').map((id) => [id, rotation(id)])) },
    autoselect: Object.fromEntries(named('autoselect').map((id) => [id, autoselect(id)])),
  };
}

/** Returns the configuration of a user's personal provider. */
export const ownProvider = (id: string) => provider(id, [MODEL]);
