import { emptyAutoselects, hasNoProviders, rotationPath, rotationsListedEmpty } from '../../../contracts/empty-routes.js';
import { autoselectsOf, rotationsOf } from '../../../contracts/listings.js';

export async function readEmptyRoutes(read: (path: string) => Promise<unknown>): Promise<readonly string[]> {
  const rotations = rotationsOf(await read('/api/rotations'));
  const emptyRotationIds: string[] = [];
  // The listing hides members that name no model. A rotation can therefore look empty and still have members, so its details are read too.
  for (const id of rotationsListedEmpty(rotations)) {
    const details = await read(rotationPath(id));
    if (hasNoProviders(details) === true) emptyRotationIds.push(id);
  }
  const autoselects = autoselectsOf(await read('/api/autoselect'));
  const emptyAutoselectIds = emptyAutoselects(autoselects, emptyRotationIds);
  return [...emptyRotationIds.map((id) => `rotation/${id}`), ...emptyAutoselectIds.map((id) => `autoselect/${id}`)];
}
