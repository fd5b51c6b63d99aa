import { z } from 'zod';
import type { Contract } from './contract.js';

/** The path of a rotation's own configuration (docs/internals/aisbf 1.4). */
export const rotationPath = (id: string): string => `/api/rotations/${encodeURIComponent(id)}`;

const rotationSchema = z.looseObject({ providers: z.array(z.unknown()) });

/** Returns undefined if the JSON is not the configuration of a rotation. */
export function hasNoProviders(json: unknown): boolean | undefined {
  const rotation = rotationSchema.safeParse(json).data;
  return rotation === undefined ? undefined : rotation.providers.length === 0;
}

/**
 * Returns the ids of the rotations that `GET /api/rotations` lists without a member. Such a rotation may still work, because the listing
 * omits members that name no model. The configuration at {@link rotationPath} shows all members.
 */
export const rotationsListedEmpty = (rotations: ReturnType<Contract['rotationsOf']>): readonly string[] =>
  [...rotations].filter(([, members]) => members.length === 0).map(([id]) => id);

/**
 * Returns the ids of the autoselects that have no rotation, or only empty rotations. The `fallback` of an autoselect cannot help, because a
 * node uses a fallback only if it is among the autoselect's rotations.
 */
export const emptyAutoselects = (
  autoselects: ReturnType<Contract['autoselectsOf']>,
  emptyRotations: readonly string[],
): readonly string[] =>
  [...autoselects].filter(([, { rotations }]) => rotations.every((rotation) => emptyRotations.includes(rotation))).map(([id]) => id);
