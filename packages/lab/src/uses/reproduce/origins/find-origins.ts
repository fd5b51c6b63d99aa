import type { Observation } from 'aisbf-check/runs';
import { isEqual, partition } from 'es-toolkit';
import { metOwnCooldown } from '../cooldowns.js';
import { readingOf } from '../recorded-response.js';
import { isFailedChat } from '../spec-failures.js';
import { type BalancerPart, balancerPart } from './balancer-part.js';
import { type FailedScope, failedScopes } from './failed-scopes.js';
import { createFailureFinder } from './node-failures.js';
import { type Outage, providerOutages } from './provider-outages.js';
import { type Diagnosed, randomFailures, withRandomFailure } from './random-failures.js';
import { callOf, hasFailed, providersOf, type RandomFailure, type SentRequest } from './sent-request.js';
import { withVaryingReplies } from './varying-replies.js';

/** The failures of a record, sorted by where they arose. */
export interface Origins {
  readonly direct: readonly SentRequest[];
  readonly balancer: BalancerPart;
  readonly scopes: readonly FailedScope[];
  readonly outages: readonly Outage[];
  readonly random: readonly RandomFailure[];
}

/** If providers failed a spec on every node that sent it, they would have failed it on the nodes where it was withheld or met their cooldown. */
function withheldAtProviders(observations: readonly Observation[], direct: readonly SentRequest[]): readonly SentRequest[] {
  const isProviderError = (request: SentRequest): boolean =>
    hasFailed(request) &&
    request.random === undefined &&
    isFailedChat(request.observation) &&
    readingOf(request.observation).author === 'provider';
  return observations.flatMap((withheld) => {
    const { outcome, question } = withheld;
    const { node } = question.factors;
    const isHeldBack = outcome.kind === 'withheld' ? outcome.because === 'would-trip-cooldown' : metOwnCooldown(observations, withheld);
    if (!isHeldBack || node === undefined || callOf(withheld) === undefined) return [];
    const ofSpec = direct.filter(({ observation }) => callOf(observation) === callOf(withheld));
    const example = ofSpec.filter(isProviderError).find(({ observation }) => isEqual(providersOf(observation), providersOf(withheld)));
    if (example === undefined) return [];
    // The earlier steps of the spec have passed.
    const ofStep = ofSpec.filter(
      ({ kind }) => kind.contains === example.kind.contains && kind.earlierReplies === example.kind.earlierReplies,
    );
    const isUntried = ofStep.every((request) => hasFailed(request) && request.kind.node !== node);
    return isUntried ? [{ ...example, kind: { ...example.kind, node } }] : [];
  });
}

/**
 * @param observations all of the record, with the requests that the run withheld
 * @param findings say which providers failed at random
 */
export function findOrigins(
  requests: readonly SentRequest[],
  observations: readonly Observation[],
  nodes: readonly string[],
  findings: readonly Diagnosed[] = [],
): Origins {
  const random = randomFailures(findings, requests, observations, nodes);
  const marked = requests.map((request) => withRandomFailure(request, random));
  const sent = withVaryingReplies(marked, nodes);
  const [toBalancer, toNodes] = partition(sent, ({ kind }) => kind.node === undefined);
  const direct = [...toNodes, ...withheldAtProviders(observations, toNodes)];
  const outages = providerOutages(sent, nodes);
  const nodeScopes = failedScopes(direct);
  const balancer = balancerPart(toBalancer, nodes.length, createFailureFinder(nodes, direct, nodeScopes, outages));
  return { direct, balancer, outages, random, scopes: [...nodeScopes, ...failedScopes(balancer.requests)] };
}

/** Returns the failing nodes from which the balancer kept its clients. If a spec failed on a node, its request stands for those clients. */
export function avoidedNodes({ direct, balancer }: Origins, nodes: readonly string[]): readonly string[] {
  return nodes.filter((node) => {
    const failed = direct.filter((request) => request.kind.node === node && hasFailed(request));
    const ofSpecs = failed.filter(({ observation }) => observation.question.step !== undefined);
    return balancer.avoids(node, ofSpecs.length > 0 ? ofSpecs : failed);
  });
}
