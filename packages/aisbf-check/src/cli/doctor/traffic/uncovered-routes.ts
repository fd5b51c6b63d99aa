import type { Cluster, Identity } from '../../../cluster-file/cluster.js';
import type { ModelRef } from '../../../contracts/contract.js';
import { parseModel } from '../../../contracts/model-grammar.js';
import { modelName } from '../../../engine/probes/chat.js';
import type { SpecStep } from '../../../model/spec.js';
import type { CalledRoute } from './called-routes.js';

interface TestedChat {
  readonly model: string;
  readonly identities: readonly string[];
}

/** Matches a path such as `/api/rotations/chat/completions`, and captures `rotations`. There, the model `fast` means `rotations/fast`. */
const PATH_WITH_KIND = /^\/api\/(?!v1\/|u\/)([^/]+)\/chat\/completions/;

function modelOf({ action }: SpecStep): string | undefined {
  if (action.kind === 'chat') return action.model;
  if (action.kind !== 'request' || action.body?.kind !== 'json') return undefined;
  const { value } = action.body;
  const isObject = typeof value === 'object' && value !== null;
  const model = isObject && 'model' in value ? value['model'] : undefined;
  if (typeof model !== 'string') return undefined;
  const kind = PATH_WITH_KIND.exec(action.path)?.[1];
  return kind === undefined ? model : `${kind}/${model}`;
}

/** Skipped specs are left out, and so are steps that expect a refusal, which do not show that a route works. */
function testedChats({ routes, specs = [] }: Cluster): readonly TestedChat[] {
  const specChats = specs
    .filter(({ skip }) => skip === undefined)
    .flatMap(({ steps, identities }) =>
      steps.flatMap((step) => {
        if (step.expect.some(({ kind }) => kind === 'refused')) return [];
        const model = modelOf(step);
        if (model === undefined) return [];
        return [{ model, identities: step.as === undefined ? identities : [step.as] }];
      }),
    );
  return [...routes, ...specChats];
}

const routeKey = (name: string, owner?: string): string => JSON.stringify([name, owner]);

/** For a user, `rotation:ID` also means that user's own rotation with this id. */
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
  const covered = new Set(
    testedChats(cluster).flatMap((chat) => {
      const model = parseModel(chat.model);
      return model === undefined ? [] : chat.identities.flatMap((id) => keysOf(model, identityById.get(id)));
    }),
  );
  return called.filter(({ model, owner }) => !covered.has(routeKey(modelName(model), owner)));
}
