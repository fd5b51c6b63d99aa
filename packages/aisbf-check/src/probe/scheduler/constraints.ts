import { destinationName } from '../../model/key.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import { lowestPhase } from './collect-probes.js';
import { phaseOf } from './phase.js';

/** Phases that change what other requests look at, are sent at once, or use a limit up: nothing else is under way meanwhile. */
const CHANGES = 1;
const ALONE: ReadonlySet<number> = new Set([CHANGES, 5, 6, 7]);
const FIRST_OF_CHATS = 2;
/** From here on chats are only sent where those of earlier phases completed. */
const FIRST_THAT_BUILDS_ON_OTHERS = 3;

const isAlone = (request: ProbeRequest): boolean => ALONE.has(phaseOf(request));

const isPaced = (request: ProbeRequest): boolean => 'pauseMs' in request && request.pauseMs !== undefined;
const isChatNow = (request: ProbeRequest): boolean => phaseOf(request) >= FIRST_OF_CHATS && !isAlone(request) && !isPaced(request);

/** Paced probes observe the cluster for seconds, and no chat begins beside them. So they wait for the chats that are wanted or under way. */
export const chatsFirst = (open: readonly ProbeRequest[], awaited: readonly ProbeRequest[]): readonly ProbeRequest[] =>
  open.some(isChatNow) || awaited.some(isChatNow) ? open.filter((request) => !isPaced(request)) : open;

/** Returns the requests that can be sent together. A test that changes the cluster must run alone. */
export function withOneExclusiveTest(requests: readonly ProbeRequest[]): readonly ProbeRequest[] {
  const others = requests.filter(({ step }) => step?.exclusiveTest === undefined);
  if (others.length > 0) return others;
  return requests.filter(({ step }) => step?.exclusiveTest === requests[0]?.step?.exclusiveTest);
}

/** Places that a request goes to. */
function placesOf(request: ProbeRequest): readonly string[] {
  if (request.kind === 'http' || request.kind === 'tls') return [destinationName(request.to)];
  return request.kind === 'bracket' ? request.stimuli.map(({ to }) => destinationName(to)) : [];
}

/** Keys of all that is sent for a request. */
const keysOf = (request: ProbeRequest): readonly string[] =>
  request.kind === 'bracket' ? [request.key, ...request.stimuli.map(({ key }) => key)] : [request.key];

/**
 * What may be sent while other requests are under way: nothing to a place that is not yet known to respond or not, nothing that is under way as a
 * part of another request, and nothing that must be alone. Reads may always; chats beside other chats, unless something waits that changes what
 * they would show.
 *
 * @param awaited requests under way that are not overdue
 * @param undecided names of places that nothing is to be sent to
 * @returns none: wait
 */
export function startable(
  open: readonly ProbeRequest[],
  awaited: readonly ProbeRequest[],
  undecided: ReadonlySet<string>,
): readonly ProbeRequest[] {
  if (awaited.some(isAlone)) return [];
  const underWay = new Set(awaited.flatMap(keysOf));
  const isHeld = (request: ProbeRequest): boolean =>
    placesOf(request).some((place) => undecided.has(place)) || keysOf(request).some((key) => underWay.has(key));
  const free = open.filter((request) => !isHeld(request) && !isAlone(request));
  const heldPhases = open.filter(isHeld).map(phaseOf);
  const lacksEarlier = (phase: number): boolean => phase >= FIRST_THAT_BUILDS_ON_OTHERS && heldPhases.some((held) => held < phase);
  if (awaited.length === 0) {
    const next = lowestPhase(free);
    return next[0] !== undefined && lacksEarlier(phaseOf(next[0])) ? [] : next;
  }
  const mayChat = awaited.some((request) => phaseOf(request) >= FIRST_OF_CHATS) && !open.some((request) => phaseOf(request) === CHANGES);
  return free.filter((request) => phaseOf(request) === 0 || (mayChat && !lacksEarlier(phaseOf(request))));
}
