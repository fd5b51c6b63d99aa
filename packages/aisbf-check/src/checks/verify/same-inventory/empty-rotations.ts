import { rotationPath, rotationsListedEmpty } from '../../../contracts/empty-routes.js';
import type { CheckContext } from '../../../engine/check.js';
import { routesOf } from '../../../engine/declared-routes.js';
import { nodeEndpoint, readerOf } from '../../../engine/endpoint.js';
import { type Judging, observeAll } from '../../../engine/judging.js';
import { getRequest, toNode } from '../../../engine/probes/http.js';

/** At most this many rotations are read on a node. They fit into the 5 requests that the cost estimate of `same-inventory` leaves unused. */
const MAX_ROTATIONS = 5;

/** Nothing is returned: the responses go into the record, where the diagnosis finds them. */
export function* readRotationsListedEmpty(ctx: CheckContext, node: string): Judging<void> {
  const { contract } = ctx;
  const rotationListing = yield* nodeEndpoint(ctx, node, 'rotations');
  const listedEmpty = rotationsListedEmpty(contract.rotationsOf(rotationListing.value));
  if (listedEmpty.length === 0) return;
  // A route may also need a rotation indirectly, through an autoselect that chooses among rotations.
  const autoselectListing = yield* nodeEndpoint(ctx, node, 'autoselects');
  const autoselects = contract.autoselectsOf(autoselectListing.value);
  const neededRotations = routesOf(ctx).flatMap((route) => {
    const model = contract.parseModel(route.model);
    if (model?.kind === 'autoselect') return autoselects.get(model.id)?.rotations ?? [];
    return model?.kind === 'rotation' ? model.id : [];
  });
  const bearer = yield* readerOf(ctx, node, 'rotations');
  const rotations = listedEmpty.filter((id) => neededRotations.includes(id)).slice(0, MAX_ROTATIONS);
  yield* observeAll(
    rotations.map((id) => ({ ...getRequest(ctx, { to: toNode(node), bearer, path: rotationPath(id) }), isOptional: true })),
  );
}
