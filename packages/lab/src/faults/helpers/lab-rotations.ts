/** Chooses the rotations that faults change. */
import { sortBy } from 'es-toolkit';
import type { LabSpec, SpecRotation } from '../../topology/spec.js';
import { hostOfProvider, providerWorks } from './lab-providers.js';
import { parseRoute } from './parse-route.js';

/** Tests that `reproduce` wrote may have this rotation of the default lab without its route. */
const DEFAULT_ROTATION = 'support-private-rotation';

/** Returns the id of the rotation that a model names, such as `support` for `rotation/support`. */
export function rotationIdOf(model: string): string | undefined {
  const route = parseRoute(model);
  return route.kind === 'rotation' ? route.id : undefined;
}

const worksEverywhere = (labSpec: LabSpec, provider: string): boolean =>
  labSpec.nodes.every(({ id }) => providerWorks(labSpec, id, provider));

/** A node skips a member that it does not know, but one that it cannot build fails every chat of the rotation. */
export function rotationWorks(labSpec: LabSpec, { members }: SpecRotation): boolean {
  const known = members.filter(({ provider }) => hostOfProvider(labSpec, provider) !== undefined);
  return known.length > 0 && known.every(({ provider }) => worksEverywhere(labSpec, provider));
}

/** Lists the rotations, first those that work, and among them those that a route calls by name. */
export function rankedRotations(labSpec: LabSpec): readonly SpecRotation[] {
  const called = labSpec.routes.map(({ model }) => rotationIdOf(model));
  return sortBy(labSpec.rotations, [
    ({ id }) => Number(labSpec.config !== undefined || id !== DEFAULT_ROTATION),
    (rotation) => Number(!rotationWorks(labSpec, rotation)),
    ({ id }) => Number(!called.includes(id)),
  ]);
}

/** Lists the members that still serve a rotation while a provider is down. Providers on one server fail together. */
export function sparesFor(labSpec: LabSpec, { members }: SpecRotation, provider: string): SpecRotation['members'] {
  const host = hostOfProvider(labSpec, provider);
  return members.filter((member) => hostOfProvider(labSpec, member.provider) !== host && worksEverywhere(labSpec, member.provider));
}
