import { isPlainObject, uniqBy } from 'es-toolkit';
import { interpretResponse } from '../../contracts/reading.js';
import { groupedBy, hasCode, probedNodesOf, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { destinationName } from '../../model/key.js';
import { isTimeout } from '../../model/lost-connection.js';
import type { Observation } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { SLOW_CHAT_MS, showsResponsiveNode, showsStandstill } from '../../patterns/standstills.js';

// Finds slow AI providers that block whole nodes: while a node waits for such a provider, it serves no other request.
// The run detects this by sending a trivial second request to a node whose chat is slow. If that request has to wait too, the node has
// stalled (`showsStandstill`).

/** After a stalled node resumes, it needs at most this long for the requests that were queued. */
export const CATCH_UP_MS = 2000;

/** The second request is sent `SLOW_CHAT_MS` into a chat, and must then wait for `SLOW_CHAT_MS` to show a stall. Shorter stalls go unnoticed. */
const MIN_BLOCKING_MS = 2 * SLOW_CHAT_MS;

export type HttpObservation = Observation & { readonly question: HttpRequest };

export const wasSentOverHttp = (observation: Observation): observation is HttpObservation =>
  observation.question.kind === 'http' && observation.outcome.kind !== 'withheld';

export const endMsOf = ({ atMs, durationMs }: Observation): number => atMs + durationMs;

export const targetNameOf = ({ question }: HttpObservation): string => destinationName(question.to);

export function mayOverlapOnNode(first: HttpObservation, second: HttpObservation): boolean {
  const mayShareNode =
    [first, second].some(({ question }) => question.to.kind === 'balancer') || targetNameOf(first) === targetNameOf(second);
  return mayShareNode && first.atMs < endMsOf(second) && second.atMs < endMsOf(first);
}

export const isOnSeveralNodes = (view: RunView, observations: readonly HttpObservation[]): boolean =>
  observations.length > 0 && unique(observations.map(targetNameOf)).length >= Math.min(2, probedNodesOf(view).length);

/** A provider that was slow in every call, and during whose calls the nodes served no other request. */
export interface BlockingProvider {
  readonly provider: string;
  /** The unstreamed chats that were addressed directly to this provider. */
  readonly calls: readonly HttpObservation[];
}

const isQuick = ({ outcome, durationMs }: Observation): boolean => outcome.kind === 'answered' && durationMs < SLOW_CHAT_MS;

/** True if the request's duration shows how long one provider takes: it is an unstreamed, direct chat that completed or timed out. */
function measuresProvider({ question, outcome }: HttpObservation): boolean {
  const isUnstreamedDirectChat = question.chat?.kind === 'direct' && question.chat.stream !== true;
  const isToOtherEnvironment = question.to.kind === 'neighbour';
  if (!isUnstreamedDirectChat || isToOtherEnvironment) return false;
  return outcome.kind === 'unanswered' ? isTimeout(outcome.class) : interpretResponse(question, outcome).meaning.code === 'completed';
}

const promptOf = ({ question: { body } }: HttpObservation): string => JSON.stringify(isPlainObject(body) ? body['messages'] : body);

/** Returns the providers whose calls stalled whole nodes. A provider is not included if it was slow only behind another provider's calls. */
export function blockingProviders(view: RunView): readonly BlockingProvider[] {
  const sent = [...view.seen.all()].filter(wasSentOverHttp);
  // A node also stalls while it waits for MySQL or Redis, and every provider looks slow then.
  if (!sent.some(showsStandstill) || view.cells.some((testCase) => hasCode(testCase, 'store-unreachable'))) return [];
  // The response cache serves a repeated prompt, so only the first chat with each prompt reached the provider.
  const firstChats = uniqBy(
    sent.filter(measuresProvider).toSorted((a, b) => a.atMs - b.atMs),
    promptOf,
  );
  const providers = [...groupedBy(firstChats, ({ question }) => question.factors.provider)].map(([provider, calls]) => ({
    provider,
    calls,
  }));
  const slow = providers.filter(({ calls }) => calls.every(({ durationMs }) => durationMs >= MIN_BLOCKING_MS));
  // These callers got at least 1 quick response. Any other caller may be waiting for the lookup of its token, not for a provider.
  const quickCallers = new Set(sent.filter(isQuick).map(({ question }) => question.factors.identity));
  const candidates = slow.filter(
    ({ calls }) =>
      isOnSeveralNodes(view, calls) &&
      calls.filter(showsStandstill).length > calls.filter(showsResponsiveNode).length &&
      calls.some(({ question }) => quickCallers.has(question.factors.identity)),
  );
  // A real blocker is also slow in a call that overlaps with no call of another candidate.
  const blockers = candidates.filter(({ provider, calls }) => {
    const callsOfOtherCandidates = candidates.flatMap((other) => (other.provider === provider ? [] : other.calls));
    return calls.some((call) => !callsOfOtherCandidates.some((other) => mayOverlapOnNode(call, other)));
  });
  const areAllOfSeveralSlow = providers.length !== 1 && slow.length === providers.length;
  if (!areAllOfSeveralSlow) return blockers;
  // The providers may all wait for something that they share. The blockers are the cause only if all other calls queued behind their calls.
  const blockingCalls = blockers.flatMap(({ calls }) => calls);
  const nonBlockingCalls = firstChats.filter((call) => !blockingCalls.includes(call));
  const endedWithBlocker = (call: HttpObservation): boolean =>
    blockingCalls.some((blocking) => mayOverlapOnNode(blocking, call) && Math.abs(endMsOf(blocking) - endMsOf(call)) <= CATCH_UP_MS);
  return nonBlockingCalls.length > 0 && nonBlockingCalls.every(endedWithBlocker) ? blockers : [];
}
