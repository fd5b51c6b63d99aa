import { hasQuirk } from '../../topology/has-quirk.js';
import type { LabSpec } from '../../topology/spec.js';
import { noteOn } from './config-notes.js';
import { fieldsOf, itemsOf, type WrittenFiles } from './loader-rules.js';
import { asBoolean } from './pydantic.js';

// Pydantic reads "false" as false. These switches stand in plain dictionaries instead, and for Python any text is true.

const OF_MODEL = ['nsfw', 'privacy'];
const OF_PROVIDER = {
  claude_config: ['enable_prompt_caching'],
  coderai_config: ['websocket_enabled', 'http_enabled', 'discovery_enabled', 'broker_enabled', 'broker_mode', 'broker_preferred'],
};
const SECTIONS_WITH_SWITCH = ['auth', 'mcp'];

const saysFalse = (value: unknown): boolean => typeof value === 'string' && asBoolean(value.trim()) === false;

const quotedIn = (fields: unknown, keys: readonly string[], place: string): readonly string[] =>
  keys.filter((key) => saysFalse(fieldsOf(fields)[key])).map((key) => `${key} of ${place}`);

function quotedInEntry(spec: LabSpec, entry: unknown, rotationId: string): readonly string[] {
  const { provider_id, models } = fieldsOf(entry);
  return [
    ...quotedIn(entry, hasQuirk(spec, 'switches-per-rotation') ? ['last_resort'] : [], `${provider_id} in ${rotationId}`),
    ...itemsOf(models).flatMap((model) => quotedIn(model, OF_MODEL, `${provider_id}/${fieldsOf(model)['name']} in ${rotationId}`)),
  ];
}

/** Names the switches whose value does the opposite of what it says. */
export function quotedSwitchNotes(spec: LabSpec, files: WrittenFiles): readonly string[] {
  const ofRotations = Object.entries(fieldsOf(files['rotations.json']?.['rotations'])).flatMap(([id, rotation]) =>
    itemsOf(fieldsOf(rotation)['providers']).flatMap((entry) => quotedInEntry(spec, entry, id)),
  );
  const ofProviders = Object.entries(fieldsOf(files['providers.json']?.['providers'])).flatMap(([id, provider]) =>
    Object.entries(OF_PROVIDER).flatMap(([section, keys]) => quotedIn(fieldsOf(provider)[section], keys, `the provider ${id}`)),
  );
  const ofSettings = SECTIONS_WITH_SWITCH.flatMap((name) => quotedIn(files['aisbf.json']?.[name], ['enabled'], `${name} in aisbf.json`));
  return noteOn('These switches are on, because AISBF takes any text for true, also "false" (write false without quotes)', [
    ...ofRotations,
    ...ofProviders,
    ...ofSettings,
  ]);
}
