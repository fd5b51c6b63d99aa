import type { RotationJson, TeamFiles } from '../../generated-files/node-files.js';
import { hasQuirk } from '../../topology/has-quirk.js';
import type { LabSpec, SpecMember } from '../../topology/spec.js';
import { isTruthy } from './pydantic.js';

type Entry = RotationJson['providers'][number];

/** The name under which the fake providers list their first model. */
const LISTED_MODEL = 'm1';

/** A member with such an id is no provider: its models are other routes. */
export function delegationKind(providerId: string): 'rotation' | 'autoselect' | undefined {
  if (/^rotations?$/i.test(providerId.trim())) return 'rotation';
  return /^autoselect(ion)?s?$/i.test(providerId.trim()) ? 'autoselect' : undefined;
}

/** An entry that names no model has all models of its provider. */
function modelsOfEntries({ providers }: TeamFiles, entries: readonly Entry[]): readonly SpecMember[] {
  return entries.flatMap(({ provider_id, models, weight = 1 }) => {
    if (models.length > 0) return models.map((model) => ({ provider: provider_id, model: model.name, weight: model.weight }));
    const names = providers[provider_id]?.models.map(({ name }) => name) ?? [];
    return (names.length > 0 ? names : [LISTED_MODEL]).map((model) => ({ provider: provider_id, model, weight }));
  });
}

/** Lists the models of a rotation as a node lists them: with their written weights, and whether or not they are disabled. */
export const rotationMembers = (files: TeamFiles, id: string): readonly SpecMember[] =>
  modelsOfEntries(files, files.rotations[id]?.providers ?? []);

/** Only the value `false` disables an entry, and never one that is another route. */
export const isDisabled = ({ provider_id, enabled }: Entry): boolean => enabled === false && delegationKind(provider_id) === undefined;

/** Lists the models that a rotation calls on the lab's release. */
export function calledMembers(spec: LabSpec, files: TeamFiles, id: string): readonly SpecMember[] {
  if (!hasQuirk(spec, 'switches-per-rotation')) return rotationMembers(files, id);
  const entries = (files.rotations[id]?.providers ?? []).filter((entry) => !isDisabled(entry));
  const weights = modelsOfEntries(files, entries).map(({ weight }) => weight);
  const demotion = Math.max(...weights) - Math.min(...weights) + 1;
  const demote = (member: SpecMember): SpecMember => ({ ...member, weight: member.weight - demotion, isLastResort: true });
  return entries.flatMap((entry) => {
    const members = modelsOfEntries(files, [entry]);
    return isTruthy(entry.last_resort) ? members.map(demote) : members;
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
