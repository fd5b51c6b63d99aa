import { emptyAutoselects, hasNoProviders, rotationPath, rotationsListedEmpty } from '../../../contracts/empty-routes.js';
import { autoselectsOf, rotationsOf } from '../../../contracts/listings.js';

/**
 * Returns the rotations and autoselects (AISBF's groups of models) of one node that have no members, as `rotation:ID` or `autoselect:ID`.
 * @param read returns the JSON of a GET with a global token, or undefined
 */
export async function readEmptyRoutes(read: (path: string) => Promise<unknown>): Promise<readonly string[]> {
  const rotations: string[] = [];
  for (const id of rotationsListedEmpty(rotationsOf(await read('/api/rotations')))) {
    if (hasNoProviders(await read(rotationPath(id))) === true) rotations.push(id);
  }
  const autoselects = emptyAutoselects(autoselectsOf(await read('/api/autoselect')), rotations);
  return [...rotations.map((id) => `rotation:${id}`), ...autoselects.map((id) => `autoselect:${id}`)];
}
