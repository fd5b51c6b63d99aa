import type { ModelRef } from '../contracts/contract.js';
import { type Choice, type RouteListings, rankEntries } from '../contracts/route.js';

/** Before probe revision 9, a run took an inner route for a provider, and sent it a control chat. */
export function unexpandedChoices({ rotations, autoselects }: RouteListings, { kind, id }: ModelRef): readonly Choice[] {
  const ids = kind === 'rotation' ? [id] : (autoselects.get(id)?.rotations ?? []);
  return ids.map((rotation) => ({
    members: rankEntries(rotations.get(rotation) ?? []).map(({ entry, ...place }) => ({ ...entry, path: [place] })),
    turns: 1,
    routes: [],
  }));
}
