import { modelName } from '../../../checks/probes/chat.js';
import type { Cluster, Identity } from '../../../cluster-file/cluster.js';
import type { ModelRef } from '../../../contracts/contract.js';
import { parseModel } from '../../../contracts/model-grammar.js';
import type { SpecStep } from '../../../model/spec.js';
import type { CalledRoute } from './called-routes.js';

/** A chat that a spec or a `routes` entry sends. */
interface TestedChat {
  readonly model: string;
  readonly identities: readonly string[];
}

/** These paths name the route's kind or provider, so that the `model` of the body is only the rest of the name. */
const PATH_WITH_KIND = /^\/api\/(?!v1\/|u\/)([^/]+)\/chat\/completions/;

function modelOf({ action }: SpecStep): string | undefined {
  if (action.kind === 'chat') return action.model;
  if (action.kind !== 'request' || action.body?.kind !== 'json') return undefined;
  const { value } = action.body;
  const model = typeof value === 'object' && value !== null && 'model' in value ? value['model'] : undefined;
  if (typeof model !== 'string') return undefined;
  const kind = PATH_WITH_KIND.exec(action.path)?.[1];
  return kind === undefined ? model : `${kind}/${model}`;
}

/** A skipped spec tests nothing, and a step that expects a refusal does not show that its route works. */
function testedChats({ routes, specs = [] }: Cluster): readonly TestedChat[] {
  const specChats = specs
    .filter(({ skip }) => skip === undefined)
    .flatMap(({ steps, identities }) =>
      steps.flatMap((step) => {
        const model = step.expect.some(({ kind }) => kind === 'refused') ? undefined : modelOf(step);
        return model === undefined ? [] : [{ model, identities: step.as === undefined ? identities : [step.as] }];
      }),
    );
  return [...routes, ...specChats];
}

/** Returns the keys of the routes that a chat may reach. For a user, `rotation:ID` also means that user's own rotation with this id. */
function keysOf(model: ModelRef, identity: Identity | undefined): readonly string[] {
  const name = modelName(model);
  const owner = identity?.username;
  if (model.kind.startsWith('user-')) return [routeKey(name, owner)];
  const ownRoute = owner === undefined || model.kind === 'provider' ? [] : [routeKey(`user-${name}`, owner)];
  return [routeKey(name, undefined), ...ownRoute];
}

const routeKey = (name: string, owner: string | undefined): string => JSON.stringify([name, owner]);

/** Returns the routes with real traffic that no spec and no `routes` entry of the cluster file sends a chat to. */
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
