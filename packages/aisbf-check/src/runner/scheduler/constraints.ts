import { destinationName } from '../../model/key.js';
import type { HttpRequest, ProbeRequest } from '../../model/probe-request.js';
import { lowestPhase, PHASE, phaseOf } from './phase.js';

type Probes = readonly ProbeRequest[];

export interface Activity {
  readonly isIdle: boolean;
  /** The pending probes that new probes may have to wait for. Overdue reads are left out, so that a hanging target does not stall the run. */
  readonly awaited: Probes;
  /** Targets that must get no new probe for now. Such a target may be hanging, or is receiving requests whose order matters. */
  readonly blockedTargets: ReadonlySet<string>;
}

type Constraint = (candidates: Probes, activity: Activity) => Probes;

/** Decides which of the wanted probes may start now. It has state, so each run of the scheduler's loop needs a new instance. */
export class Constraints {
  readonly #constraints: readonly Constraint[] = [
    repeatsTakeTurnsAlone,
    cheapProbesFirst(),
    chatsBeforePacedProbes,
    chatsAfterReadsAndWrites,
    avoidBlockedTargets,
    disruptivePhasesRunAlone,
    earliestPhaseFirst,
    oneExclusiveTestAtATime,
  ];

  startable(wanted: Probes, activity: Activity): Probes {
    // A follow-up bypasses all constraints, because its time limit is already running.
    const followUps = wanted.filter(({ step }) => step?.isFollowUp === true);
    if (followUps.length > 0) return followUps;
    return this.#constraints.reduce((candidates, constraint) => constraint(candidates, activity), wanted);
  }
}

const mayTakeTurn = (probe: ProbeRequest): probe is HttpRequest =>
  probe.kind === 'http' && (probe.chat === undefined ? probe.step !== undefined : probe.chat.kind !== 'direct');

/** The repeats of a test reach each member of a rotation only if no other chat of the run takes a turn between them. */
function repeatsTakeTurnsAlone(candidates: Probes, { awaited }: Activity): Probes {
  const isRepeat = (probe: ProbeRequest): probe is HttpRequest => mayTakeTurn(probe) && probe.forCall !== undefined;
  if (!candidates.some(isRepeat)) return candidates;
  const rivals = [...awaited, ...candidates].filter(mayTakeTurn);
  const mustWait = ({ to, forCall: own = '' }: HttpRequest): boolean =>
    rivals.some(
      ({ to: other, forCall = '' }) => forCall < own && (other.kind === 'balancer' || destinationName(other) === destinationName(to)),
    );
  return candidates.filter((probe) => !isRepeat(probe) || !mustWait(probe));
}

/** A run begins with small reads, test rows and direct chats. These probes reach every component, so they reveal most problems early. */
function cheapProbesFirst(): Constraint {
  let areCheapProbesDone = false;
  return (candidates, { awaited }) => {
    if (areCheapProbesDone) return candidates;
    const cheap = candidates.filter(isCheap);
    areCheapProbesDone = cheap.length === 0 && awaited.length === 0;
    return areCheapProbesDone ? candidates : cheap;
  };
}

/** Paced probes take seconds and block new chats, so all ordinary chats go first. */
function chatsBeforePacedProbes(candidates: Probes, { awaited }: Activity): Probes {
  const hasChats = candidates.some(isOrdinaryChat) || awaited.some(isOrdinaryChat);
  return hasChats ? candidates.filter((probe) => !isPaced(probe)) : candidates;
}

/** Reads may start at any time. While probes are pending, a chat may start only if chats have begun and no write is waiting. */
function chatsAfterReadsAndWrites(candidates: Probes, { awaited }: Activity): Probes {
  if (awaited.length === 0) return candidates;
  const haveChatsBegun = awaited.some((probe) => phaseOf(probe) >= PHASE.directChats);
  const isWriteWaiting = candidates.some((probe) => phaseOf(probe) === PHASE.writes);
  return haveChatsBegun && !isWriteWaiting ? candidates : candidates.filter((probe) => phaseOf(probe) === PHASE.reads);
}

/**
 * Holds a probe back if its target is blocked, or if a pending probe already sends the same request. The phases after the direct chats
 * build on earlier results. So a probe of such a phase also waits while any probe of an earlier phase is held back.
 */
function avoidBlockedTargets(candidates: Probes, { isIdle, awaited, blockedTargets }: Activity): Probes {
  if (isIdle) return candidates;
  const pendingKeys = new Set(awaited.flatMap(keysOf));
  const isHeld = (probe: ProbeRequest): boolean =>
    targetsOf(probe).some((target) => blockedTargets.has(target)) || keysOf(probe).some((key) => pendingKeys.has(key));
  const held = new Set(candidates.filter(isHeld));
  if (held.size === 0) return candidates;
  const earliestHeldPhase = Math.min(...new Set([...held].map(phaseOf)));
  const lastAllowedPhase = Math.max(PHASE.directChats, earliestHeldPhase);
  return candidates.filter((probe) => !held.has(probe) && phaseOf(probe) <= lastAllowedPhase);
}

/** A disruptive probe starts only when nothing is pending, and nothing starts beside it. */
function disruptivePhasesRunAlone(candidates: Probes, { isIdle, awaited }: Activity): Probes {
  if (isIdle) return candidates;
  return awaited.some(isDisruptive) ? [] : candidates.filter((probe) => !isDisruptive(probe));
}

/** When there is nothing to wait for, only the earliest phase starts. */
function earliestPhaseFirst(candidates: Probes, { awaited }: Activity): Probes {
  return awaited.length === 0 ? lowestPhase(candidates) : candidates;
}

/** Specs that change the cluster run after all other candidates, one at a time. */
function oneExclusiveTestAtATime(candidates: Probes): Probes {
  const nonExclusive = candidates.filter(({ step }) => step?.exclusiveTest === undefined);
  if (nonExclusive.length > 0) return nonExclusive;
  const firstTest = candidates[0]?.step?.exclusiveTest;
  return candidates.filter(({ step }) => step?.exclusiveTest === firstTest);
}

/**
 * Large bodies and streams are not cheap, because they take long and reveal little. A chat through the balancer is not cheap, because it
 * holds the mutex of its provider on every node. A chat to a route with several providers mostly repeats what the direct chats show.
 */
function isCheap(probe: ProbeRequest): boolean {
  if (phaseOf(probe) > PHASE.directChats) return false;
  if (probe.kind === 'bracket') return probe.stimuli.every(isCheap);
  if (probe.kind !== 'http') return true;
  const { chat, to, bodyBytes } = probe;
  if (chat === undefined) return bodyBytes === undefined;
  return chat.stream === undefined && to.kind !== 'balancer';
}

/** These phases change what other probes would see, need the nodes to themselves, or use up a limit. */
const DISRUPTIVE_PHASES: ReadonlySet<number> = new Set([PHASE.writes, PHASE.concurrentChats, PHASE.providerFailures, PHASE.rejections]);

const isDisruptive = (probe: ProbeRequest): boolean => DISRUPTIVE_PHASES.has(phaseOf(probe));

const isPaced = (probe: ProbeRequest): boolean => 'pauseMs' in probe && probe.pauseMs !== undefined;

const isOrdinaryChat = (probe: ProbeRequest): boolean => phaseOf(probe) >= PHASE.directChats && !isDisruptive(probe) && !isPaced(probe);

function targetsOf(probe: ProbeRequest): readonly string[] {
  if (probe.kind === 'http' || probe.kind === 'tls') return [destinationName(probe.to)];
  return probe.kind === 'bracket' ? probe.stimuli.map(({ to }) => destinationName(to)) : [];
}

const keysOf = (probe: ProbeRequest): readonly string[] =>
  probe.kind === 'bracket' ? [probe.key, ...probe.stimuli.map(({ key }) => key)] : [probe.key];
