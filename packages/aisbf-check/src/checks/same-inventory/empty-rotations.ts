import { rotationPath, rotationsListedEmpty } from '../../contracts/empty-routes.js';
import type { CheckContext } from '../core/check.js';
import { type Judging, observeAll } from '../core/judging.js';
import { getRequest, toNode } from '../probes/http.js';
import { nodeEndpoint, readerOf } from '../scenarios/endpoint.js';

/** The plan counts a token probe for each of the six items and only one is sent, which leaves room for 5 requests on each node. */
const MAX_ROTATIONS = 5;

/** Reads the configuration of each rotation that a declared route needs and the node lists without a model. The diagnosis evaluates it. */
export function* readRotationsListedEmpty(ctx: CheckContext, node: string): Judging<void> {
  const { cluster, contract } = ctx;
  const listedEmpty = rotationsListedEmpty(contract.rotationsOf((yield* nodeEndpoint(ctx, node, 'rotations')).value));
  if (listedEmpty.length === 0) return;
  const autoselects = contract.autoselectsOf((yield* nodeEndpoint(ctx, node, 'autoselects')).value);
  const needed = cluster.routes.flatMap((route) => {
    const model = contract.parseModel(route.model);
    if (model?.kind === 'autoselect') return autoselects.get(model.id)?.rotations ?? [];
    return model?.kind === 'rotation' ? model.id : [];
  });
  const bearer = yield* readerOf(ctx, node, 'rotations');
  const rotations = listedEmpty.filter((id) => needed.includes(id)).slice(0, MAX_ROTATIONS);
  yield* observeAll(
    rotations.map((id) => ({ ...getRequest(ctx, { to: toNode(node), bearer, path: rotationPath(id) }), isOptional: true })),
  );
}
