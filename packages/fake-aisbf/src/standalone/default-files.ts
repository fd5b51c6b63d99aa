import type { NodeFiles } from '../node/config.js';

const MODEL = 'chat-model';
/** The provider with the highest weight is preferred. The other takes over when it fails. */
const PROVIDERS = [
  { id: 'alpha', weight: 10 },
  { id: 'beta', weight: 5 },
] as const;
const ROTATION = 'chat';
const DEFAULT_MODELS = [...PROVIDERS.map(({ id }) => `${id}/${MODEL}`), `rotation/${ROTATION}`, 'autoselect/auto'];

/** AISBF's type `kilo` uses OpenAI's protocol, and its streams work in every release. */
const providerConfig = (id: string, models: readonly string[]) => ({
  id,
  name: id,
  type: 'kilo',
  endpoint: `https://${id}.invalid/v1`,
  api_key_required: false,
  models: models.map((name) => ({ name })),
});

const rotationConfig = (id: string) => ({
  model_name: id,
  providers: PROVIDERS.map(({ id, weight }) => ({ provider_id: id, models: [{ name: MODEL, weight }] })),
});

const autoselectConfig = (id: string) => ({
  model_name: id,
  description: `Requests of ${id}`,
  fallback: ROTATION,
  available_models: [{ model_id: ROTATION, description: 'Every request', priority: 0 }],
});

function splitModel(model: string): readonly [kind: string, name: string] {
  const [, kind, name] = /^([^/]+)\/(.+)$/.exec(model) ?? [];
  if (kind === undefined || name === undefined)
    throw new Error(`Failed to add the model ${model}: it has no slash. Please write provider/model, rotation/ID or autoselect/ID.`);
  return [kind, name];
}

/**
 * The configuration files of a node with two providers, one rotation over them and one autoselect.
 * @param extraModels additional models, as clients name them
 * @throws if a model name has no slash
 */
export function defaultFiles(extraModels: readonly string[]): NodeFiles {
  const models = [...new Set([...DEFAULT_MODELS, ...extraModels])].map(splitModel);
  const namesWithPrefix = (prefix: string): readonly string[] => models.filter(([kind]) => kind === prefix).map(([, name]) => name);
  const providers = new Set(models.map(([kind]) => kind).filter((kind) => kind !== 'rotation' && kind !== 'autoselect'));
  return {
    aisbf: { auth: { enabled: true } },
    providers: { providers: Object.fromEntries([...providers].map((id) => [id, providerConfig(id, namesWithPrefix(id))])) },
    rotations: { rotations: Object.fromEntries(namesWithPrefix('rotation').map((id) => [id, rotationConfig(id)])) },
    autoselect: Object.fromEntries(namesWithPrefix('autoselect').map((id) => [id, autoselectConfig(id)])),
  };
}

export const personalProviderConfig = (id: string) => providerConfig(id, [MODEL]);
