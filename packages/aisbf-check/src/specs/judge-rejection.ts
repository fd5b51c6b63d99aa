import { isEqual } from 'es-toolkit';
import { z } from 'zod';
import type { ModelRef } from '../contracts/contract.js';
import type { ExchangeWithResponse } from '../contracts/exchange.js';
import { rootSchema } from '../contracts/schemas.js';
import type { CheckContext } from '../engine/check.js';
import { nodeEndpoint } from '../engine/endpoint.js';
import { attempt, type Judging } from '../engine/judging.js';
import { identityOf, probedNodes, routesExpectedToSucceed } from '../engine/nodes.js';
import { specCalls } from '../engine/spec-calls.js';
import { didYouMean, isTypoOf } from '../model/did-you-mean.js';
import { memoizePerObject } from '../model/once.js';
import type { Assertion, SourceLocation, SpecStep } from '../model/spec.js';
import { allOf, type Evaluation, MET, metWithWarning, mismatch } from './expect/mismatch.js';
import { evaluateRejectedPath } from './expect/rejected-path.js';
import { evaluateRejectedRequest } from './expect/rejected-request.js';
import { evaluateRejectedToken } from './expect/unexpected-errors.js';
import type { StepCall } from './step-call.js';
import { fillText } from './variables.js';

// A node rejects a misspelt path or route for everyone. Such a rejection says nothing about the rights of the caller.

/** Returns the expectation that the caller is turned away. A spec that lists only statuses such as 400 or 404 means absence. */
export const expectedRejectionOf = ({ expect }: SpecStep): Assertion | undefined =>
  expect.find(
    (expected) =>
      expected.kind === 'refused' || (expected.kind === 'status' && expected.accepted.some((status) => ['4xx', 401, 403].includes(status))),
  );

const bodyWithModel = z.object({ model: z.string() });

function modelNameOf({ action }: SpecStep): string | undefined {
  if (action.kind === 'chat') return action.model;
  return action.kind === 'request' && action.body?.kind === 'json' ? bodyWithModel.safeParse(action.body.value).data?.model : undefined;
}

/** `rotation:x` may name a user's own rotation, so both kinds count as one route. */
const routeOf = (model: ModelRef) => ({ ...model, kind: model.kind.replace(/^user-/, '') });

/** The models that a route or a spec expects to work. Their own tests fail if they do not exist. */
const workingModels = memoizePerObject(({ cluster, contract }: CheckContext): readonly ModelRef[] => [
  ...routesExpectedToSucceed(cluster).flatMap(({ model }) => contract.parseModel(model) ?? []),
  ...specCalls(cluster).map(({ model }) => model),
]);

const LIST_OF_KIND = { provider: 'providers', rotation: 'rotations', autoselect: 'autoselect' } as const;

/** Asks one node after the other until one lists the id. Returns undefined if no node gives a listing. */
function* listedIds({ ctx, to }: StepCall, kind: keyof typeof LIST_OF_KIND, id: string): Judging<readonly string[] | undefined> {
  let ids: readonly string[] | undefined;
  for (const node of new Set([...(to.kind === 'node' ? [to.id] : []), ...probedNodes(ctx.cluster).map((other) => other.id)])) {
    const root = yield* attempt(nodeEndpoint(ctx, node, 'root'));
    if (root.kind === 'value') ids = [...(ids ?? []), ...rootSchema.parse(root.value.value)[LIST_OF_KIND[kind]]];
    if (ids?.includes(id)) break;
  }
  return ids;
}

function* judgeRoute(call: StepCall, model: ModelRef, status: number): Judging<Evaluation> {
  const { kind, id } = model;
  const siblings = workingModels(call.ctx).filter((other) => routeOf(other).kind === routeOf(model).kind);
  if (siblings.some((other) => isEqual(routeOf(other), routeOf(model)))) return MET;
  const isGlobal = kind === 'provider' || kind === 'rotation' || kind === 'autoselect';
  const listed = isGlobal ? yield* listedIds(call, kind, id) : [];
  if (listed === undefined)
    return metWithWarning(`no node says whether the ${kind} "${id}" exists; add a spec in which someone may call it`);
  if (listed.includes(id)) {
    const models = siblings.flatMap((other) => (other.kind === 'provider' && other.id === id ? [other.model] : []));
    const similar = model.kind === 'provider' && isTypoOf(model.model, models) ? didYouMean(model.model, models) : '';
    return metWithWarning(
      similar === '' ? undefined : `nothing shows that "${id}" has this model${similar}; add a spec in which someone may call it`,
    );
  }
  const suggestion = didYouMean(id, [...listed, ...siblings.map((other) => other.id)]);
  const caller = identityOf(call.ctx.cluster, call.identity);
  const mayCallAll = caller?.kind === 'global' || caller?.role === 'admin';
  const isAboutToken = status === 401 || status === 403;
  const advice = isAboutToken ? '' : `; if absence is meant, write status: ${status}`;
  if (isGlobal && !isAboutToken && (mayCallAll || isTypoOf(id, listed)))
    return mismatch('a route that exists and is refused', `no ${kind} ${id} on any node${suggestion}${advice}`);
  // No listing shows the routes of other users.
  return metWithWarning(`nothing shows that the ${kind} "${id}" exists${suggestion}; add a spec in which its owner calls it${advice}`);
}

/** Tests that the path and the route of a request exist, if it was rejected as its step expects. */
export function* judgeRejection(
  call: StepCall,
  exchange: ExchangeWithResponse,
): Judging<readonly { at: SourceLocation; evaluation: Evaluation }[]> {
  const { ctx, spec, step, variables } = call;
  const { status } = exchange.http;
  const expected = expectedRejectionOf(step);
  if (expected === undefined || status < 400 || status >= 500 || spec.cleanup.includes(step)) return [];
  const name = modelNameOf(step) ?? '';
  // A spec that builds the name from variables may have created and deleted that route itself.
  const isChecked = step.effect === 'spends' && fillText(name, variables) === name;
  const model = isChecked ? ctx.contract.parseModel(name) : undefined;
  const ofRoute = model === undefined ? MET : yield* judgeRoute(call, model, status);
  return [
    {
      at: expected.at,
      evaluation: allOf([
        evaluateRejectedPath(exchange, ctx.cluster),
        ofRoute,
        evaluateRejectedRequest(expected, exchange),
        evaluateRejectedToken(call, exchange),
      ]),
    },
  ];
}
