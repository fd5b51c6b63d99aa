import { maxBy, partition } from 'es-toolkit';
import { testsSpecStreams } from '../../engine/streaming-specs.js';
import { isTimingFailure, observationsOf } from '../../judge/observer/timing-failures.js';
import { dataNumber, dataString, failedWith, mapByKnownKey, probedNodesOf, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { isTimeout } from '../../model/lost-connection.js';
import type { Observation } from '../../model/observation.js';
import { plural } from '../../model/plural.js';
import { SLOW_CHAT_MS, showsStandstill } from '../../patterns/standstills.js';
import { makeClaim } from '../claims/make-claim.js';
import {
  blockingProviders,
  CATCH_UP_MS,
  endMsOf,
  type HttpObservation,
  isOnSeveralNodes,
  mayOverlapOnNode,
  type ProviderCalls,
  targetNameOf,
  wasSentOverHttp,
} from '../facts/blocking-providers.js';
import { casesExplainedByProvider } from '../facts/provider-effects.js';
import type { Claim, Rule } from '../rule.js';

// A node can stand still while it waits for a slow provider (a blocker), so that unrelated requests queue up.

/** A request waits for at most this many calls of other clients in a row. A longer wait has another cause. */
const MAX_QUEUED_CALLS = 4;

const GATEWAY_TIMEOUT = 504;

/** These streams took no longer than their controls, which arrived gradually. */
const isProvenBuffer = (judged: JudgedCase): boolean => testsSpecStreams(judged.test) || dataString(judged, 'encoding') !== undefined;

/** Pauses were already compared with those of other nodes, and a provider would delay all nodes alike. */
const wasDelayed = (judged: JudgedCase): boolean =>
  (isTimingFailure(judged) && !failedWith(judged, 'pauses') && !isProvenBuffer(judged)) ||
  judged.result.flaky === true ||
  (failedWith(judged, 'gateway-error') && dataNumber(judged, 'status') === GATEWAY_TIMEOUT);

const hasTimedOut = ({ outcome }: Observation): boolean => outcome.kind === 'unanswered' && isTimeout(outcome.class);

const isAnswered = ({ outcome }: Observation): boolean => outcome.kind === 'answered';

type WasQueued = (late: HttpObservation) => boolean;

function queuedBehindThisRun(view: RunView, sent: readonly HttpObservation[], blockers: readonly ProviderCalls[]): WasQueued {
  const providers = blockers.map(({ provider }) => provider);
  const slowCalls = sent.filter(
    ({ question, durationMs }) =>
      durationMs >= SLOW_CHAT_MS &&
      question.chat !== undefined &&
      [question.factors.provider, ...(question.chat.providers ?? [])].some((id) => providers.includes(id ?? '')),
  );
  // A node keeps waiting after the run has given up on a call, so an unanswered call counts as endless.
  // If only one node has unanswered calls, that node itself has failed, and those calls are ignored.
  const [answeredCalls, unansweredCalls] = partition(slowCalls, isAnswered);
  const endlessCalls = isOnSeveralNodes(view, unansweredCalls)
    ? unansweredCalls.map((call) => ({ ...call, durationMs: Number.POSITIVE_INFINITY }))
    : [];
  const blockingCalls = [...answeredCalls, ...endlessCalls];
  return (late) => blockingCalls.some((call) => mayOverlapOnNode(call, late) && endMsOf(late) <= endMsOf(call) + CATCH_UP_MS);
}

/** Returns true if other clients seem to call the blockers too: several nodes stood still while this run had no slow call on them. */
function hasOtherClients(view: RunView, sent: readonly HttpObservation[], wasQueuedBehindThisRun: WasQueued): boolean {
  const isSlowRootPage = ({ question, durationMs }: HttpObservation): boolean =>
    question.path === view.ctx.contract.endpoints.root.path && durationMs >= SLOW_CHAT_MS;
  const unexplainedStandstills = sent.filter(
    (late) => late.question.to.kind === 'node' && (showsStandstill(late) || isSlowRootPage(late)) && !wasQueuedBehindThisRun(late),
  );
  return isOnSeveralNodes(view, unexplainedStandstills);
}

/** Recognises requests whose delay fits a queue behind the calls of other clients, which this run cannot see. */
function queuedBehindOtherClients(sent: readonly HttpObservation[], blockers: readonly ProviderCalls[]): WasQueued {
  const callsMs = blockers.flatMap(({ calls }) => calls.map(({ durationMs }) => durationMs));
  const shortestCallMs = Math.min(...callsMs);
  const longestQueueMs = MAX_QUEUED_CALLS * Math.max(...callsMs);
  // A provider that never responded faster than the blockers is slow by itself. All requests without a provider count as one group.
  const quickProviders = new Set(
    sent.filter(({ durationMs }) => durationMs < shortestCallMs).map(({ question }) => question.factors.provider),
  );
  return ({ question, durationMs }) => durationMs <= longestQueueMs && quickProviders.has(question.factors.provider);
}

/** Returns the node whose last request timed out, if it is the only one. A queue ends, and a provider would block the other nodes too. */
function stoppedNodeIn(view: RunView, sent: readonly HttpObservation[]): string | undefined {
  const lastRequests = [...mapByKnownKey(sent, ({ question: { to } }) => (to.kind === 'node' ? to.id : undefined)).values()].flatMap(
    (requests) => maxBy(requests, endMsOf) ?? [],
  );
  const [stopped, ...others] = lastRequests.filter(hasTimedOut).map(targetNameOf);
  return others.length === 0 && probedNodesOf(view).length > 1 ? stopped : undefined;
}

function queuedBehindBlockers(view: RunView, blockers: readonly ProviderCalls[]): WasQueued {
  const sent = [...view.responses.all()].filter(wasSentOverHttp);
  const behindThisRun = queuedBehindThisRun(view, sent, blockers);
  const behindOtherClients = hasOtherClients(view, sent, behindThisRun) ? queuedBehindOtherClients(sent, blockers) : () => false;
  // A target that never responded quickly is slow by itself, and not because of a queue.
  const quickTargets = new Set(
    sent.filter((observation) => isAnswered(observation) && observation.durationMs < SLOW_CHAT_MS).map(targetNameOf),
  );
  const stopped = stoppedNodeIn(view, sent);
  const mayHaveMetStoppedNode = (late: HttpObservation): boolean =>
    stopped !== undefined && (late.question.to.kind === 'balancer' || targetNameOf(late) === stopped);
  return (late) =>
    quickTargets.has(targetNameOf(late)) && !mayHaveMetStoppedNode(late) && (behindThisRun(late) || behindOtherClients(late));
}

const seconds = (ms: number): string => (ms / 1000).toFixed(1);

function describeBlocker({ provider, calls }: ProviderCalls): string {
  const standstills = calls.filter(showsStandstill);
  const shortestMs = Math.min(...calls.map(({ durationMs }) => durationMs));
  const longestWaitMs = Math.max(...standstills.map(({ sideProbe }) => sideProbe?.waitedMs ?? 0));
  return `every chat with ${provider} took ${seconds(shortestMs)} s or more; during ${standstills.length} of them, GET / waited up to ${seconds(longestWaitMs)} s`;
}

function propose(view: RunView): readonly Claim[] {
  const delayed = view.cases.filter(wasDelayed);
  const blockers = delayed.length === 0 ? [] : blockingProviders(view);
  if (blockers.length === 0) return [];
  const providers = blockers.map(({ provider }) => provider);
  const wasQueued = queuedBehindBlockers(view, blockers);
  const reachesBlocker = (judged: JudgedCase): boolean => providersOf(judged).some((provider) => providers.includes(provider));
  const queuedCases = delayed.filter((judged) => {
    const late = observationsOf(judged, view.responses).filter(
      (observation) => observation.durationMs >= SLOW_CHAT_MS || hasTimedOut(observation),
    );
    if (reachesBlocker(judged) || late.length === 0) return false;
    return late.every((observation) => wasSentOverHttp(observation) && wasQueued(observation));
  });
  if (queuedCases.length === 0) return [];
  const blockerCases = providers.flatMap((provider) => casesExplainedByProvider(view, provider));
  return [
    makeClaim('queued-requests', {
      finding: { id: 'provider-slow', variant: 'blocks-nodes' },
      // The finding starts as a warning. The diagnosis raises it to an error if a declared route failed.
      isHarmless: true,
      suspects: providers.map((provider) => ({ factor: 'provider', level: provider })),
      facts: [...blockers.map(describeBlocker), `${plural(queuedCases.length, 'other test')} only waited in the queue of such a node`],
      // This finding explains a blocker's failed test case only if it was delayed. Other failures need a cause of their own.
      explains: [...blockerCases.filter((judged) => judged.result.status !== 'fail'), ...delayed.filter(reachesBlocker), ...queuedCases],
    }),
  ];
}

/** See docs/internals/aisbf 12.B 11. */
export const queuedRequests: Rule = { id: 'queued-requests', isExclusive: true, propose };
