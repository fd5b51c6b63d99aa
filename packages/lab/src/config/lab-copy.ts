/** Copies a team's files for the lab's nodes, without their keys, addresses and paths. */
import { isPlainObject, mapValues, omit } from 'es-toolkit';
import { LAB_PROVIDER_KEY } from '../files/build-setup.js';
import type { AutoselectJson, ProviderJson, RotationJson, TeamFiles } from '../files/node-files.js';
import type { WrittenFiles, WrittenProvider } from './file-schemas.js';

const DEFAULT_COOLDOWN_SECONDS = 300;
const KEPT_TEXTS = new Set(['description', 'capabilities', 'mode', 'risk_threshold', 'condense_method', 'default_condense_method']);
const CREDENTIAL_FIELD = /(^|_)(config|key|secret|password|token)$/i;

/** A node that lacks autoselect.json copies one like this from its package. */
const SHIPPED_AUTOSELECTS = {
  autoselect: { model_name: 'autoselect', description: '', selection_model: 'general', fallback: 'general', available_models: [] },
};

/** Keeps numbers and switches. Any text that is not known to be harmless may be a key, an address or a path. */
function withoutTexts(fields: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const kept = Object.entries(fields).flatMap(([key, value]): (readonly [string, unknown])[] => {
    if (CREDENTIAL_FIELD.test(key)) return [];
    if (isPlainObject(value)) return [[key, withoutTexts(value)]];
    return typeof value === 'number' || typeof value === 'boolean' || KEPT_TEXTS.has(key) ? [[key, value]] : [];
  });
  return Object.fromEntries(kept);
}

/** A forgotten key breaks routes, so it stays missing. Files without any key were stripped for version control. */
export function lacksKey(provider: WrittenProvider, { providers }: WrittenFiles): boolean {
  return provider.api_key_required && !provider.api_key && Object.values(providers).some((other) => Boolean(other.api_key));
}

function copyProvider(provider: WrittenProvider, files: WrittenFiles, host: string): ProviderJson {
  const { type } = provider;
  return {
    ...withoutTexts(provider),
    id: provider.id,
    name: provider.name,
    type,
    endpoint: type === 'ollama' ? `http://${host}` : `http://${host}/v1`,
    api_key_required: provider.api_key_required,
    ...(lacksKey(provider, files) ? {} : { api_key: LAB_PROVIDER_KEY }),
    default_error_cooldown: provider.default_error_cooldown ?? DEFAULT_COOLDOWN_SECONDS,
    models: (provider.models ?? []).map((model) => ({ ...withoutTexts(model), name: model.name })),
  };
}

function copyRotations({ rotations, ...notices }: NonNullable<WrittenFiles['rotations']>): Record<string, RotationJson> {
  return mapValues(rotations, (rotation) => ({
    ...notices,
    ...withoutTexts(rotation),
    model_name: rotation.model_name,
    providers: rotation.providers.map((member) => ({
      ...withoutTexts(member),
      provider_id: member.provider_id,
      ...(member.api_key ? { api_key: LAB_PROVIDER_KEY } : {}),
      models: (member.models ?? []).map((model) => ({
        ...withoutTexts(model),
        name: model.name,
        weight: model.weight ?? member.weight ?? 1,
      })),
    })),
  }));
}

function copyAutoselects(autoselects: NonNullable<WrittenFiles['autoselects']>): Record<string, AutoselectJson> {
  return mapValues(autoselects, ({ model_name, description, selection_model, fallback, available_models, ...rest }) => ({
    ...withoutTexts(rest),
    model_name,
    description,
    selection_model,
    fallback,
    available_models: available_models.map((choice) => ({
      ...withoutTexts(choice),
      model_id: choice.model_id,
      description: choice.description,
      priority: choice.priority,
    })),
  }));
}

function copySettings({ auth, mcp, response_cache, ...rest }: NonNullable<WrittenFiles['settings']>): NonNullable<TeamFiles['settings']> {
  return {
    requiresToken: auth?.enabled === true,
    servesMcp: mcp?.enabled === true,
    responseCache: response_cache ? omit(response_cache, ['backend']) : {},
    sections: withoutTexts(omit(rest, ['database', 'cache'])),
  };
}

/** @param hostOf returns the host name of the fake provider that replaces a provider */
export function labCopy(files: WrittenFiles, hostOf: (provider: WrittenProvider, id: string) => string): TeamFiles {
  return {
    providers: mapValues(files.providers, (provider, id) => copyProvider(provider, files, hostOf(provider, id))),
    rotations: copyRotations(files.rotations ?? { rotations: {} }),
    autoselects: copyAutoselects(files.autoselects ?? SHIPPED_AUTOSELECTS),
    ...(files.settings === undefined ? {} : { settings: copySettings(files.settings) }),
  };
}
