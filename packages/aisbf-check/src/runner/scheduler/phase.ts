import { maxBy } from 'es-toolkit';
import type { HttpRequest, ProbeRequest } from '../../model/probe-request.js';

/** The order in which the scheduler prefers probes, from harmless to disruptive. Phases may overlap where constraints.ts allows it. */
export const PHASE = {
  reads: 0,
  /** Test rows, configuration changes, and specs that write. */
  writes: 1,
  directChats: 2,
  rotations: 3,
  autoselects: 4,
  /** Chats of several users that must overlap on a node. */
  concurrentChats: 5,
  /** Requests of specs that may deliberately make a provider fail. */
  providerFailures: 6,
  /** Requests that exhaust a rate limit or are meant to be rejected. A firewall may block this client after them. */
  rejections: 7,
} as const;

export type Phase = (typeof PHASE)[keyof typeof PHASE];

const CHAT_PHASES = { direct: PHASE.directChats, rotation: PHASE.rotations, autoselect: PHASE.autoselects } as const;

function httpPhase(request: HttpRequest): Phase {
  if (request.step?.mayFailProvider === true) return PHASE.providerFailures;
  if (request.chat) return request.chat.atOnce ? PHASE.concurrentChats : CHAT_PHASES[request.chat.kind];
  // These requests go last, because they could get later chats rejected.
  const hasWrongToken = request.bearer.kind === 'wrong';
  if (request.afterChats === true || hasWrongToken) return PHASE.rejections;
  if (request.effect === 'read') return PHASE.reads;
  return request.effect === 'mutates' ? PHASE.writes : PHASE.rejections;
}

/** A bracket gets the latest phase that any of its steps needs. */
function bracketPhase({ effect, setup, stimuli }: Extract<ProbeRequest, { kind: 'bracket' }>): Phase {
  const storePhase = effect === 'mutates' || setup.length > 0 ? PHASE.writes : PHASE.reads;
  const spendsTokens = effect === 'spends';
  const earliest = spendsTokens ? PHASE.directChats : storePhase;
  return maxBy([earliest, ...stimuli.map(httpPhase)], (phase) => phase) ?? earliest;
}

export function phaseOf(request: ProbeRequest): Phase {
  if (request.step?.exclusiveTest !== undefined || request.kind === 'convergence') return PHASE.writes;
  if (request.kind === 'http') return httpPhase(request);
  if (request.kind === 'bracket') return bracketPhase(request);
  return request.effect === 'read' ? PHASE.reads : PHASE.writes;
}

const lowestPhaseNumber = (requests: readonly ProbeRequest[]): number =>
  requests.reduce((lowest, request) => Math.min(lowest, phaseOf(request)), Number.POSITIVE_INFINITY);

export function lowestPhase(requests: readonly ProbeRequest[]): readonly ProbeRequest[] {
  const lowest = lowestPhaseNumber(requests);
  return requests.filter((request) => phaseOf(request) === lowest);
}
