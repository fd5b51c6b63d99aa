import type { TeamFiles } from '../../generated-files/node-files.js';
import type { LabSpec, SpecMember } from '../../topology/spec.js';

/** The name under which the fake providers list their first model. */
const LISTED_MODEL = 'm1';

/** A member with such an id is no provider: its models are other routes. */
export function delegationKind(providerId: string): 'rotation' | 'autoselect' | undefined {
  if (/^rotations?$/i.test(providerId.trim())) return 'rotation';
  return /^autoselect(ion)?s?$/i.test(providerId.trim()) ? 'autoselect' : undefined;
}

/** Lists the models of a rotation. A member that names none has all models of its provider. */
export function rotationMembers({ rotations, providers }: TeamFiles, id: string): readonly SpecMember[] {
  return (rotations[id]?.providers ?? []).flatMap(({ provider_id, models, weight = 1 }) => {
    if (models.length > 0) return models.map((model) => ({ provider: provider_id, model: model.name, weight: model.weight }));
    const names = providers[provider_id]?.models.map(({ name }) => name) ?? [];
    return (names.length > 0 ? names : [LISTED_MODEL]).map((model) => ({ provider: provider_id, model, weight }));
  });
}

/** Lists the models that rotations ask of a provider's endpoint, although providers.json lists only others for it. */
export function unlistedModels({ config, providers }: LabSpec, providerId: string): readonly string[] {
  const host = providers.find(({ id }) => id === providerId)?.host;
  return (config === undefined ? [] : [config.shared, ...Object.values(config.byNode)]).flatMap((files) => {
    const listing = Object.entries(files.providers).filter(
      ([, { endpoint, models }]) => new URL(endpoint).host === host && models.length > 0,
    );
    const listed = listing.flatMap(([, { models }]) => models.map(({ name }) => name));
    return Object.keys(files.rotations)
      .flatMap((id) => rotationMembers(files, id))
      .filter(({ provider, model }) => listing.some(([id]) => id === provider) && !listed.includes(model))
      .map(({ model }) => model);
  });
}
