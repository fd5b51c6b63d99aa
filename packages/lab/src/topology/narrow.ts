import { closest } from 'fastest-levenshtein';
import { LabUsageError } from '../support/errors.js';
import type { LabSpec } from './spec.js';

export interface Narrowing {
  /** The ids of the identities to keep. By default all are kept. */
  readonly identities?: readonly string[];
  /** The ids of the routes to keep. By default all are kept. */
  readonly routes?: readonly string[];
}

function assertKnownIds(kind: string, wanted: readonly string[] | undefined, known: readonly string[]): void {
  const unknownId = wanted?.find((id) => !known.includes(id));
  if (unknownId === undefined) return;
  throw new LabUsageError(
    `Failed to plan a lab with the ${kind} ${unknownId}: there is none. Did you mean ${closest(unknownId, [...known])}? Please take some of ${known.join(', ')}.`,
  );
}

/**
 * A route is dropped if none of its identities remains.
 * @throws LabUsageError for an unknown id, or if no route remains
 */
export function narrowLabSpec(spec: LabSpec, { identities, routes }: Narrowing): LabSpec {
  // A user's cluster may have no routes at all. Without this early return, such a cluster would be rejected below.
  if (identities === undefined && routes === undefined) return spec;
  const ids = (items: readonly { readonly id: string }[]): readonly string[] => items.map(({ id }) => id);
  assertKnownIds('identity', identities, ids(spec.identities));
  assertKnownIds('route', routes, ids(spec.routes));
  const keptIdentities = spec.identities.filter(({ id }) => identities?.includes(id) ?? true);
  const keptRoutes = spec.routes
    .filter(({ id }) => routes?.includes(id) ?? true)
    .map((route) => ({ ...route, identities: route.identities.filter((id) => ids(keptIdentities).includes(id)) }))
    .filter((route) => route.identities.length > 0);
  if (keptIdentities.length === 0 || keptRoutes.length === 0) {
    throw new LabUsageError('Failed to plan the lab: no route is left that an identity of it uses. Please name more of both.');
  }
  return { ...spec, identities: keptIdentities, routes: keptRoutes };
}
