import { omit, uniqBy } from 'es-toolkit';
import type { Route } from '../../cluster-file/cluster.js';
import type { ModelRef } from '../../contracts/contract.js';
import type { Exchange } from '../../contracts/exchange.js';
import { isGeneralEvidence } from '../../contracts/spec-traffic.js';
import { mayLackRole, rootListing } from '../../engine/chat/role.js';
import { routeIdFor, routesOf, specRouteTo } from '../../engine/declared-routes.js';
import { modelName } from '../../engine/probes/chat.js';
import {
  failedWith,
  groupedBy,
  hasCode,
  identityOf,
  isFailedCase,
  isPassedCase,
  probedNodesOf,
  unique,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { caseId } from '../../model/case-id.js';
import { isJsonObject } from '../../model/json-value.js';
import { memoizePerObject } from '../../model/once.js';
import { SPECS_CHECK, type Spec, type SpecStep } from '../../model/spec.js';
import { matchesStatus } from '../../model/status-pattern.js';
import type { TestResult } from '../../model/test-result.js';
import { chatsOf, decisiveChat, isProviderError, modelOfChat, reachableProvidersOf } from '../facts/chats.js';
import { misspeltModelOf } from '../facts/logged-model.js';
import { jsonFrom } from '../facts/node-listings.js';
import { timedOut } from '../facts/node-states.js';
import { commonPermanentCause, isCompleted } from '../facts/provider-calls.js';
import { casesBySpec, hasError, isResponseWrittenByNode, specCases } from '../facts/spec-cases.js';
import { cachedResponseOf } from './cached-responses.js';

/** Returns the model of a chat that should complete, on the target and as the identity of its test. */
function modelOfStep({ action, expect, on, as }: SpecStep): unknown {
  const shouldComplete = expect.every((one) => (one.kind === 'status' ? matchesStatus(200, one.accepted) : one.kind !== 'refused'));
  if (!shouldComplete || on !== 'same' || as !== undefined) return undefined;
  if (action.kind === 'chat') return action.model;
  const body = action.kind === 'request' && action.path.endsWith('/chat/completions') ? action.body : undefined;
  return body?.kind === 'json' && isJsonObject(body.value) ? body.value['model'] : undefined;
}

/** Returns the route that all steps of a spec call. A declared route with that model lends its id. */
function routeOf({ ctx }: RunView, spec: Spec): { readonly route: Route; readonly model: ModelRef } | undefined {
  const { cluster, contract } = ctx;
  const [name, ...others] = unique(spec.steps.map(modelOfStep));
  if (typeof name !== 'string' || others.length > 0 || name.includes('{{') || spec.severity !== 'error') return undefined;
  const model = contract.parseModel(name);
  if (model === undefined) return undefined;
  const declared = cluster.routes.find((route) => {
    const other = contract.parseModel(route.model);
    return other !== undefined && modelName(other) === modelName(model) && route.expect.status === 200;
  });
  const id = specRouteTo(ctx, model)?.id ?? routeIdFor(model, routesOf(ctx));
  return { model, route: declared ?? { id, model: name, identities: spec.identities, expect: { status: 200 } } };
}

const completedChats = memoizePerObject((view: RunView) =>
  uniqBy(chatsOf(view).filter(isCompleted), (chat) => `${modelOfChat(chat)} ${chat.request.factors.identity}`),
);

const REJECTED_CONTENT: readonly ReturnType<typeof commonPermanentCause>[] = ['bad-request', 'too-large', 'content-policy'];

const isInvalid = ({ reading: { meaning, status = 0 } }: Exchange): boolean =>
  meaning.code === 'garbage' && [400, 413, 422].includes(status);

/** For a chat that completed on no target: true if the error, or another chat that completed, shows that its content is at fault. */
function failsByItsContent(view: RunView, chat: Exchange): boolean {
  const { request, reading } = chat;
  const isRejected = reading.author === 'provider' ? REJECTED_CONTENT.includes(commonPermanentCause([chat])) : isInvalid(chat);
  const isControl = (other: Exchange): boolean =>
    (modelOfChat(other) === modelOfChat(chat) && other.request.factors.identity === request.factors.identity) ||
    (isProviderError(chat) && reachableProvidersOf(chat).join() === other.request.factors.provider);
  return isRejected || completedChats(view).some(isControl);
}

const gotCompletion = (view: RunView, test: JudgedCase): boolean => {
  const chat = decisiveChat(view, test);
  return isPassedCase(test) || (chat !== undefined && isCompleted(chat) && (!hasError(test) || hasCode(test, 'too-slow')));
};

/** Returns what the route's call would have given, or undefined if the result is the spec's own matter. */
function resultAsCall(view: RunView, spec: Spec, model: ModelRef, test: JudgedCase, completesSomewhere: boolean): TestResult | undefined {
  const { verdict, cell } = test;
  const identity = identityOf(view, cell.identity);
  if (identity === undefined) return undefined;
  if (gotCompletion(view, test)) return { ...verdict, status: 'pass', code: 'ok' };
  if (!isFailedCase(test)) return verdict;
  const missedOwnTimeout = timedOut(test) && spec.steps.some(({ timeoutMs }) => timeoutMs !== undefined);
  if (!hasError(test) || missedOwnTimeout || isResponseWrittenByNode(view, test) || cachedResponseOf(view, test) !== undefined)
    return undefined;
  if (misspeltModelOf(view, test) !== undefined) return undefined;
  const chat = decisiveChat(view, test);
  if (completesSomewhere || chat === undefined) return verdict;
  // A request that is written out may have the wrong path or headers for its token.
  const isWrittenOut = spec.steps.some(({ action }) => action.kind === 'request');
  if (failsByItsContent(view, chat) || (isWrittenOut && (chat.reading.status ?? 500) < 500)) return undefined;
  if (!mayLackRole({ identity, model }, verdict)) return verdict;
  const roots = probedNodesOf(view).flatMap((node) => jsonFrom(view, node, view.ctx.contract.endpoints.root.path) ?? []);
  if (roots.length === 0) return undefined;
  return roots.some((root) => rootListing(root).has(model)) ? { ...verdict, code: 'role-missing' } : verdict;
}

function callsOf(view: RunView, spec: Spec, route: Route, model: ModelRef): readonly JudgedCase[] {
  return [...groupedBy(casesBySpec(view).get(spec.name) ?? [], ({ cell }) => cell.identity).values()].flatMap((tests) => {
    const completesSomewhere = tests.some((test) => gotCompletion(view, test));
    return tests.flatMap((test) => {
      const result = resultAsCall(view, spec, model, test, completesSomewhere);
      if (result === undefined) return [];
      // A spec lists the providers that it must spare, and a call those that its response names.
      const { failedProviders = [] } = decisiveChat(view, test)?.reading.meaning ?? {};
      return {
        ...test,
        // A claim about calls must not take over a wrong answer.
        id: result.status === test.verdict.status ? test.id : caseId({ ...test.cell, route: route.id }),
        cell: { ...omit(test.cell, ['part']), check: 'route-matrix', route: route.id },
        factors: { ...test.factors, route: route.id },
        verdict: { ...result, data: { ...result.data, failedProviders, kind: model.kind === 'provider' ? 'direct' : model.kind } },
      };
    });
  });
}

const slowTestsOf = (view: RunView, spec: Spec, route: Route): readonly JudgedCase[] =>
  (casesBySpec(view).get(spec.name) ?? [])
    .filter((test) => failedWith(test, 'too-slow'))
    .map((test) => ({ ...test, cell: { ...omit(test.cell, ['part']), check: 'latency', route: route.id } }));

/**
 * Returns the run as the rules see it. The chat of a spec is a call of its route there, under the id of its test. Wrong content, expected
 * refusals and other requests are left out, because only the spec knows what they mean.
 */
export function withSpecsAsRouteCalls<V extends RunView>(view: V): V {
  if (specCases(view).length === 0) return view;
  const { ctx, seen } = view;
  const called = (ctx.cluster.specs ?? []).flatMap((spec) => {
    const target = routeOf(view, spec);
    const calls = target === undefined ? [] : callsOf(view, spec, target.route, target.model);
    return target === undefined || calls.every(({ verdict }) => verdict.evidence.length === 0) ? [] : { spec, route: target.route, calls };
  });
  const calls = called.flatMap((one) => one.calls);
  const keys = new Set(calls.flatMap((call) => [call.verdict, ...(call.repeats ?? [])]).flatMap(({ evidence }) => evidence));
  const observations = [...seen.all()].filter((one) => keys.has(one.question.key) || isGeneralEvidence(one));
  const routes = uniqBy([...ctx.cluster.routes, ...called.map(({ route }) => route), ...routesOf(ctx)], ({ id }) => id);
  return {
    ...view,
    ctx: { ...ctx, specRoutes: [], cluster: { ...ctx.cluster, routes } },
    cells: [...view.cells.filter(({ cell }) => cell.check !== SPECS_CHECK), ...calls],
    slowSpecs: called.flatMap(({ spec, route }) => slowTestsOf(view, spec, route)),
    seen: { get: (key: string) => seen.get(key), all: () => observations },
    ...(view.vantages && { vantages: view.vantages.map(withSpecsAsRouteCalls) }),
  };
}
