import { groupBy, omit, sumBy, uniq } from 'es-toolkit';
import { UPSTREAM_HEADER } from '../../../components/net/balancer-upstreams.js';
import type { ReplayedResponse } from '../../../components/replay/replay.js';
import { httpResponseOf, readingOf, responseToClient } from '../recorded-response.js';
import { isFailedChat } from '../spec-failures.js';
import { keyOfKind, type NodeFailure } from './node-failures.js';
import { errorOf, hasFailed, isLate, nodeOf, type SentRequest } from './sent-request.js';

/** Describes the balancer's own part in the recorded failures. */
export interface BalancerPart {
  /** The balancer's requests. Those that failed because of a node have no failure here. */
  readonly requests: readonly SentRequest[];
  /** Returns what the balancer makes of a node's failure: another response, null if it hides it, or undefined if it passes it on. */
  responseFor(node: string, example: SentRequest): ReplayedResponse | null | undefined;
  /** Whether the balancer kept its clients from a node on which these direct requests failed, as health checks and retries do. */
  avoids(node: string, examples: readonly SentRequest[]): boolean;
  /** Whether the node served the balancer a request that got no response directly, and failed none of the balancer's. */
  isServedBy(node: string): boolean;
}

/** A request to the balancer, with the nodes on which it would have failed. */
interface Exposure {
  readonly request: SentRequest;
  readonly failures: readonly NodeFailure[];
}

/** A series of responses that is less likely than this is not put down to the balancer's choice of nodes. */
const MAX_CHANCE = 0.05;

const hasNoResponse = ({ observation }: SentRequest): boolean => observation.outcome.kind === 'unanswered';
const isGatewayPage = ({ observation }: SentRequest): boolean => readingOf(observation).isFromGateway;

/** A balancer decides by the method and the status whether it tries another node. Without a connection, the method does not matter. */
function classOf(request: SentRequest): string {
  if (hasNoResponse(request) && responseToClient(request.observation) === undefined) return 'no connection';
  return `${request.kind.method} ${isLate(request) ? 'late' : httpResponseOf(request.observation)?.status}`;
}

/** nginx lists every upstream that it has tried. */
const wasRetried = ({ observation }: SentRequest): boolean => httpResponseOf(observation)?.servedBy?.raw.includes(',') === true;

const hasPassed = (request: SentRequest): boolean =>
  !(hasFailed(request) || hasNoResponse(request) || isGatewayPage(request) || isFailedChat(request.observation));

/** The request passed on a node where it always fails directly, so the balancer reaches that node by another way. */
const passedDespite = (request: SentRequest, { node, rate }: NodeFailure): boolean => rate === 1 && node === nodeOf(request);

/** Returns the failure of a node that the balancer passed on, or turned into its own error page. */
function causeOf({ request, failures }: Exposure): NodeFailure | undefined {
  const servedBy = httpResponseOf(request.observation)?.servedBy;
  const reached = failures.filter(
    ({ node, example }) => (servedBy === undefined || servedBy.node === node) && isLate(example) === isLate(request),
  );
  const equal = reached.find(({ example }) => errorOf(example.observation) === errorOf(request.observation));
  if (equal !== undefined) return equal;
  if (isGatewayPage(request) || hasNoResponse(request)) return reached.find(({ example }) => hasNoResponse(example));
  // Equal failures of a chat differ in their words, and end in a cooldown.
  return reached.find(({ example }) => isFailedChat(example.observation) && isFailedChat(request.observation));
}

/**
 * @param sent the requests to the balancer
 * @param failuresOf lists the nodes on which a request would fail
 */
export function balancerPart(
  sent: readonly SentRequest[],
  nodeCount: number,
  failuresOf: (request: SentRequest) => readonly NodeFailure[],
): BalancerPart {
  const exposures = sent.map((request): Exposure => ({ request, failures: failuresOf(request) }));
  const failingShare = (failures: readonly NodeFailure[]): number => sumBy(failures, ({ rate }) => rate) / nodeCount;

  /** If the nodes explain only some failures of a kind, the balancer has one of its own, and keeps the kind's recorded turns. */
  function isExplainedByNodes(alike: readonly Exposure[]): boolean {
    const failed = alike.filter(({ request }) => hasFailed(request));
    const isTooOften = failed.length === alike.length && failingShare(failed[0]?.failures ?? []) ** failed.length < MAX_CHANCE;
    return !isTooOften && failed.every(causeOf);
  }
  const kinds = Object.values(groupBy(exposures, ({ request }) => keyOfKind(request.kind)));
  const explained = new Set(kinds.filter(isExplainedByNodes).flat());
  const shown = exposures.flatMap((exposure) => {
    const cause = hasPassed(exposure.request) ? undefined : causeOf(exposure);
    return cause === undefined ? [] : [{ ...cause, request: exposure.request }];
  });

  function getsNoTraffic(node: string): boolean {
    const named = sent.flatMap((request) => nodeOf(request) ?? []);
    return !named.includes(node) && (1 - 1 / nodeCount) ** named.length < MAX_CHANCE && !shown.some((one) => one.node === node);
  }

  const passed = exposures.filter(({ request }) => hasPassed(request));

  /** A request that passed shows nothing if it may have reached only a healthy node. */
  function hides(failureClass: string): boolean {
    let chance = 1;
    for (const { request, failures } of passed) {
      const alike = failures.filter(({ example }) => classOf(example) === failureClass);
      if (alike.some((failure) => passedDespite(request, failure)) || (alike.length > 0 && wasRetried(request))) return true;
      chance *= 1 - failingShare(alike);
    }
    return chance < MAX_CHANCE;
  }

  const passesOn = (node: string): boolean => shown.some((one) => one.node === node);
  const onlyDirect = passed.flatMap(({ request, failures }) => failures.filter((failure) => passedDespite(request, failure)));

  return {
    // A node that is slow or busy also passes some of the balancer's requests, although its clients suffer too.
    isServedBy: (node) => !passesOn(node) && onlyDirect.some((failure) => failure.node === node && hasNoResponse(failure.example)),
    requests: exposures.map((exposure) => (explained.has(exposure) ? { ...exposure.request, failure: undefined } : exposure.request)),
    avoids(node, examples) {
      const isReached = passesOn(node) || onlyDirect.some((failure) => failure.node === node);
      const isHidden = (failureClass: string): boolean =>
        !shown.some(({ example }) => classOf(example) === failureClass) && hides(failureClass);
      return examples.length > 0 && !isReached && (getsNoTraffic(node) || uniq(examples.map(classOf)).every(isHidden));
    },
    responseFor(node, example) {
      if (getsNoTraffic(node)) return null;
      const alike = shown.filter((one) => classOf(one.example) === classOf(example));
      if (alike.length === 0) return hides(classOf(example)) ? null : undefined;
      const seen =
        alike.find(({ request }) => keyOfKind(request.kind, node) === keyOfKind(example.kind)) ??
        alike.find(({ request }) => isGatewayPage(request));
      if (seen === undefined || errorOf(seen.request.observation) === errorOf(seen.example.observation)) return undefined;
      const response = responseToClient(seen.request.observation);
      // The lab's balancer names the node itself.
      return response && { ...response, headers: omit(response.headers ?? {}, [UPSTREAM_HEADER]) };
    },
  };
}
