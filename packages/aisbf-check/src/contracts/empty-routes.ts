import { z } from 'zod';
import type { Contract } from './contract.js';

/** The path of a rotation's own configuration (docs/internals/aisbf 1.4). */
export const rotationPath = (id: string): string => `/api/rotations/${encodeURIComponent(id)}`;

const rotationSchema = z.looseObject({ providers: z.array(z.unknown()) });

/** Whether the configuration of a rotation names no provider. Undefined if the JSON is no such configuration. */
export function hasNoProviders(json: unknown): boolean | undefined {
  const rotation = rotationSchema.safeParse(json).data;
  return rotation === undefined ? undefined : rotation.providers.length === 0;
}

/**
 * The rotations that `GET /api/rotations` lists without a model. They may work nevertheless: a member that names no model uses all models of its
 * provider, and the listing leaves it out. Only {@link rotationPath} shows such members.
 */
export const rotationsListedEmpty = (rotations: ReturnType<Contract['rotationsOf']>): readonly string[] =>
  [...rotations].flatMap(([id, members]) => (members.length === 0 ? id : []));

/** The autoselects that have no member, or only empty rotations. A node does not use the fallback unless it is a member. */
export const emptyAutoselects = (
  autoselects: ReturnType<Contract['autoselectsOf']>,
  emptyRotations: readonly string[],
): readonly string[] =>
  [...autoselects].flatMap(([id, { rotations }]) => (rotations.every((rotation) => emptyRotations.includes(rotation)) ? id : []));
