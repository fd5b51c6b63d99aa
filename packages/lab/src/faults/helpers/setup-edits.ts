import type { AutoselectJson, NodeSetup, RotationJson } from '../../generated-files/node-files.js';

/** Returns a copy of the record without that key. */
export function withoutKey<T>(record: Readonly<Record<string, T>>, key: string): Readonly<Record<string, T>> {
  return Object.fromEntries(Object.entries(record).filter(([name]) => name !== key));
}

export function mapRecordValues<T>(record: Readonly<Record<string, T>>, change: (value: T) => T): Readonly<Record<string, T>> {
  return Object.fromEntries(Object.entries(record).map(([name, value]) => [name, change(value)]));
}

/** Sets the key prefix of the response cache. */
export function withResponsePrefix(setup: NodeSetup, prefix: string): NodeSetup {
  return { ...setup, aisbf: { ...setup.aisbf, response_cache: { ...setup.aisbf.response_cache, redis_key_prefix: prefix } } };
}

/** Leaves the cache of provider states at AISBF's default, a file on each node. */
export function withCacheInSqlite(setup: NodeSetup): NodeSetup {
  return { ...setup, aisbf: { ...setup.aisbf, cache: { ...setup.aisbf.cache, type: 'sqlite' } } };
}

/** The replacement has the type ollama, because that type can do the selection. */
function withOtherSelectionModel(autoselect: AutoselectJson, provider: string, setup: NodeSetup): AutoselectJson {
  if (!autoselect.selection_model.startsWith(`${provider}/`)) return autoselect;
  const replacement = Object.values(setup.providers).find(({ id, type }) => id !== provider && type === 'ollama');
  const model = replacement?.models[0]?.name;
  if (replacement === undefined || model === undefined) return autoselect;
  return { ...autoselect, selection_model: `${replacement.id}/${model}` };
}

/** Ensures that no autoselect uses the provider for its selection model. */
export function withoutSelectionModelsOn(setup: NodeSetup, provider: string): NodeSetup {
  const autoselects = mapRecordValues(setup.autoselects, (autoselect) => withOtherSelectionModel(autoselect, provider, setup));
  return { ...setup, autoselects };
}

export function withSoleRotationMember(setup: NodeSetup, provider: string): NodeSetup {
  return {
    ...setup,
    rotations: mapRecordValues(setup.rotations, (rotation) => {
      const matchingMembers = rotation.providers.filter((member) => member.provider_id === provider);
      return matchingMembers.length === 0 ? rotation : { ...rotation, providers: matchingMembers };
    }),
  };
}

/** Prepares a provider fault: no rotation has a fallback for the provider, and no autoselect needs it for its selection. */
export function withoutFallbackFor(setup: NodeSetup, provider: string): NodeSetup {
  return withoutSelectionModelsOn(withSoleRotationMember(setup, provider), provider);
}

/** Removes the provider from providers, rotations and selection models. */
export function withoutProvider(setup: NodeSetup, provider: string): NodeSetup {
  const withoutMember = (rotation: RotationJson): RotationJson => ({
    ...rotation,
    providers: rotation.providers.filter((member) => member.provider_id !== provider),
  });
  const withSelectionModelsMoved = withoutSelectionModelsOn(setup, provider);
  return {
    ...withSelectionModelsMoved,
    providers: withoutKey(withSelectionModelsMoved.providers, provider),
    rotations: mapRecordValues(withSelectionModelsMoved.rotations, withoutMember),
  };
}
