import type { Cluster, Identity } from '../../../cluster-file/cluster.js';
import type { ModelRef } from '../../../contracts/contract.js';
import { parseModel } from '../../../contracts/model-grammar.js';
import { modelName } from '../../../engine/probes/chat.js';
import { specCalls } from '../../../engine/spec-calls.js';
import type { CalledRoute } from './called-routes.js';

const routeKey = (name: string, owner?: string): string => JSON.stringify([name, owner]);

/** For a user, `rotation/ID` also means that user's own rotation with this id. */
function keysOf(model: ModelRef, identity: Identity | undefined): readonly string[] {
  const name = modelName(model);
  const owner = identity?.username;
  if (model.kind.startsWith('user-')) return [routeKey(name, owner)];
  const globalKey = routeKey(name);
  if (owner === undefined || model.kind === 'provider') return [globalKey];
  return [globalKey, routeKey(`user-${name}`, owner)];
}

export function uncoveredRoutes(called: readonly CalledRoute[], cluster: Cluster): readonly CalledRoute[] {
  const identityById = new Map(cluster.identities.map((identity) => [identity.id, identity]));
  const routeCalls = cluster.routes.map(({ model, identities }) => ({ model: parseModel(model), identities }));
  // Usage rows count every call, so a spec covers its model even if it is no chat or runs on one node only.
  const covered = new Set(
    [...routeCalls, ...specCalls(cluster)].flatMap(({ model, identities }) =>
      model === undefined ? [] : identities.flatMap((id) => keysOf(model, identityById.get(id))),
    ),
  );
  return called.filter(({ model, owner }) => !covered.has(routeKey(modelName(model), owner)));
}
