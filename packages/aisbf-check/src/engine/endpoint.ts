import type { EndpointId } from '../contracts/contract.js';
import type { Bearer, Destination, HttpRequest } from '../model/probe-request.js';
import type { ProbeResult } from '../model/test-result.js';
import type { CheckContext } from './check.js';
import { type Attempt, attempt, end, type Judging, together } from './judging.js';
import { globalIdentities, probedNodes } from './nodes.js';
import { asIdentity, asNobody, getRequest, tokenProbe, toNode } from './probes/http.js';
import { jsonOf } from './responses.js';
import { needMissing, skippedForMissingSetting, worst } from './results.js';
import { nameAsKey, sharedAcrossCases } from './shared.js';

/** A value that was read from the cluster, with the keys of the probes that it came from. */
export interface Reading<T> {
  readonly value: T;
  readonly evidence: readonly string[];
}

const schemaOf = (ctx: CheckContext, endpoint: EndpointId | undefined) =>
  endpoint === undefined ? undefined : ctx.contract.endpoints[endpoint].schema;

/** Sends a GET and returns its JSON body. If an endpoint is given, the body must match its schema. */
export function* fetchJsonBody(ctx: CheckContext, request: HttpRequest, endpoint?: EndpointId): Judging<Reading<unknown>> {
  return { value: yield* jsonOf(ctx, request, schemaOf(ctx, endpoint)), evidence: [request.key] };
}

export const globalProbes = (ctx: CheckContext, node: string): readonly HttpRequest[] =>
  globalIdentities(ctx.cluster).map((identity) => tokenProbe(ctx, toNode(node), asIdentity(identity.id)));

const tryGlobalTokens = sharedAcrossCases(
  nameAsKey,
  (ctx, node: string): Judging<readonly Attempt<unknown>[]> =>
    together(globalProbes(ctx, node).map((request) => attempt(jsonOf(ctx, request, schemaOf(ctx, ctx.contract.tokenProbe))))),
);

export function worstOf(attempts: readonly Attempt<unknown>[]): ProbeResult | undefined {
  const endedEarly = attempts.filter((outcome) => outcome.kind === 'ended');
  return worst(endedEarly.map(({ verdict: result }) => result));
}

/**
 * Returns the first declared global identity that this node accepts. If the node accepts none, the test case ends early.
 * The test case fails if the node does not respond, or if another node accepts a global identity. Otherwise it is not evaluated.
 */
export const acceptedGlobal = sharedAcrossCases(nameAsKey, function* (ctx, node: string): Judging<Reading<string>> {
  const globals = globalIdentities(ctx.cluster);
  if (globals.length === 0) end(skippedForMissingSetting('global', 'no global identity is declared'));
  const attempts = yield* tryGlobalTokens(ctx, node);
  const acceptedIndex = attempts.findIndex(({ kind }) => kind === 'value');
  const identity = globals[acceptedIndex];
  if (identity !== undefined) {
    const acceptedProbes = globalProbes(ctx, node).filter((_, index) => index === acceptedIndex);
    return { value: identity.id, evidence: acceptedProbes.map(({ key }) => key) };
  }
  const worstResult = worstOf(attempts);
  if (worstResult !== undefined && worstResult.code !== 'refused') end(worstResult);
  const otherNodes = probedNodes(ctx.cluster).filter(({ id }) => id !== node);
  const attemptsOnOtherNodes = yield* together(otherNodes.map(({ id }) => tryGlobalTokens(ctx, id)));
  if (worstResult !== undefined && attemptsOnOtherNodes.flat().some(({ kind }) => kind === 'value')) end(worstResult);
  return end(needMissing('a global identity that is accepted', 'no node accepts a declared global identity', worstResult?.evidence ?? []));
});

/** Returns the credentials for an endpoint of a node: none if it is public, otherwise the first global identity that the node accepts. */
export function* readerOf(ctx: CheckContext, node: string, endpoint: EndpointId): Judging<Bearer> {
  if (ctx.contract.endpoints[endpoint].auth === 'open') return asNobody;
  const { value } = yield* acceptedGlobal(ctx, node);
  return asIdentity(value);
}

/** Returns the credentials for an endpoint of any destination. A neighbour is read with the identity declared for it. */
export function* readerAt(ctx: CheckContext, to: Destination, endpoint: EndpointId): Judging<Bearer> {
  if (to.kind === 'node') return yield* readerOf(ctx, to.id, endpoint);
  return to.kind === 'neighbour' ? { kind: 'neighbour', name: to.name } : asNobody;
}

/** Reads one of AISBF's known endpoints from any destination. */
export function* fetchEndpoint(ctx: CheckContext, to: Destination, endpoint: EndpointId): Judging<Reading<unknown>> {
  const bearer = yield* readerAt(ctx, to, endpoint);
  return yield* fetchJsonBody(ctx, getRequest(ctx, { to, bearer, path: ctx.contract.endpoints[endpoint].path }), endpoint);
}

export const nodeEndpoint = (ctx: CheckContext, node: string, endpoint: EndpointId): Judging<Reading<unknown>> =>
  fetchEndpoint(ctx, toNode(node), endpoint);
