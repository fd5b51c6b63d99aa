import { emptyAutoselects, hasNoProviders, rotationPath, rotationsListedEmpty } from '../../../contracts/empty-routes.js';
import { autoselectsOf, rotationsOf } from '../../../contracts/listings.js';

/**
 * Finds the rotations and autoselects (AISBF's groups of models) that have no members on a node.
 * Returns them as `rotation:ID` or `autoselect:ID`.
 * @param read requests a path from the node with a global token, and returns the JSON body, or undefined on failure
 */
export async function readEmptyRoutes(read: (path: string) => Promise<unknown>): Promise<readonly string[]> {
  const rotations = rotationsOf(await read('/api/rotations'));
  const emptyRotationIds: string[] = [];
  // The listing hides members that name no model. A rotation can therefore look empty and still have members, so its details are read too.
  for (const id of rotationsListedEmpty(rotations)) {
    const details = await read(rotationPath(id));
    if (hasNoProviders(details) === true) emptyRotationIds.push(id);
  }
  const autoselects = autoselectsOf(await read('/api/autoselect'));
  // An autoselect also counts as empty if all its members are empty rotations.
  const emptyAutoselectIds = emptyAutoselects(autoselects, emptyRotationIds);
  return [...emptyRotationIds.map((id) => `rotation:${id}`), ...emptyAutoselectIds.map((id) => `autoselect:${id}`)];
}
