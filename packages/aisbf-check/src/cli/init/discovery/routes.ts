import { emptyAutoselects, hasNoProviders, rotationPath, rotationsListedEmpty } from '../../../contracts/empty-routes.js';
import { autoselectsOf, rotationsOf } from '../../../contracts/listings.js';

/**
 * Returns the rotations and autoselects (AISBF's groups of models) of one node that have no members, as `rotation:ID` or `autoselect:ID`.
 * @param read requests a path from the node with a global token, and returns the JSON body, or undefined on failure
 */
export async function readEmptyRoutes(read: (path: string) => Promise<unknown>): Promise<readonly string[]> {
  const rotations = rotationsOf(await read('/api/rotations'));
  const emptyRotationIds: string[] = [];
  // The listing omits members that name no model, so a rotation that looks empty is confirmed with a request of its own.
  for (const id of rotationsListedEmpty(rotations)) {
    const details = await read(rotationPath(id));
    if (hasNoProviders(details) === true) emptyRotationIds.push(id);
  }
  const autoselects = autoselectsOf(await read('/api/autoselect'));
  // An autoselect also counts as empty if all its members are empty rotations.
  const emptyAutoselectIds = emptyAutoselects(autoselects, emptyRotationIds);
  return [...emptyRotationIds.map((id) => `rotation:${id}`), ...emptyAutoselectIds.map((id) => `autoselect:${id}`)];
}
