import { destinationName } from '../../model/key.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import { lowestPhase, PHASE, phaseOf } from './phase.js';

// The rules for which probes may run at the same time. Every probe belongs to a phase, and the phases are numbered from harmless to
// disruptive: reads, writes, direct chats, rotations, and so on. A spec is a test that the user wrote, with one or more steps.

type Probes = readonly ProbeRequest[];

/** What the constraints know about the probes that have started and have no outcome yet. */
export interface Activity {
  /** True if no probe is pending. */
  readonly isIdle: boolean;
  /** The pending probes that others have to wait for. Overdue reads are left out, so that a hanging target does not stall the run. */
  readonly awaited: Probes;
  /** Targets that must get no new probe for now: they may be hanging, or the order of their requests is being measured. */
  readonly blockedTargets: ReadonlySet<string>;
}

/** Returns those of the candidates that this constraint allows to start. */
type Constraint = (candidates: Probes, activity: Activity) => Probes;

/** Decides which of the probes that test cases want may start now. Use one instance for each pass over the test cases. */
export class Constraints {
  /** Each constraint narrows what the one before it has left. */
  readonly #constraints: readonly Constraint[] = [
    cheapProbesFirst(),
    chatsBeforePacedProbes,
    chatsAfterReadsAndWrites,
    avoidBlockedTargets,
    disruptivePhasesRunAlone,
    earliestPhaseFirst,
    oneWritingSpecAtATime,
  ];

  startable(wanted: Probes, activity: Activity): Probes {
    // The later steps of a spec bypass all constraints, because their time limit starts when the step before ends.
    const followUps = wanted.filter(({ step }) => step?.isFollowUp === true);
    if (followUps.length > 0) return followUps;
    return this.#constraints.reduce((candidates, constraint) => constraint(candidates, activity), wanted);
  }
}

/** A run begins with small reads, test rows and direct chats. They reach every component, so most causes are known after them. */
function cheapProbesFirst(): Constraint {
  let areCheapProbesDone = false;
  return (candidates, { awaited }) => {
    if (areCheapProbesDone) return candidates;
    const cheap = candidates.filter(isCheap);
    areCheapProbesDone = cheap.length === 0 && awaited.length === 0;
    return areCheapProbesDone ? candidates : cheap;
  };
}

/** A paced probe is one of a series with pauses, which takes seconds and blocks new chats. So all ordinary chats go first. */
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
 * Holds a probe back if its target is blocked, or if it is already pending as a part of another probe. The phases after the direct chats
 * build on earlier results, so they also wait for every probe of an earlier phase that is held back.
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

/** The tests of specs that change the cluster run after the other probes of their phase, one test at a time. */
function oneWritingSpecAtATime(candidates: Probes): Probes {
  const others = candidates.filter(({ step }) => step?.exclusiveTest === undefined);
  if (others.length > 0) return others;
  const firstTest = candidates[0]?.step?.exclusiveTest;
  return candidates.filter(({ step }) => step?.exclusiveTest === firstTest);
}

/**
 * Large bodies and streams are not cheap, because they take long and test one property each. A chat through the balancer locks its provider
 * on every node, and a rotation mostly repeats what direct chats show.
 */
function isCheap(probe: ProbeRequest): boolean {
  if (phaseOf(probe) > PHASE.directChats) return false;
  // A bracket is a probe that reads a store before and after some HTTP requests, its stimuli.
  if (probe.kind === 'bracket') return probe.stimuli.every(isCheap);
  if (probe.kind !== 'http') return true;
  const { chat, to, bodyBytes } = probe;
  return chat === undefined ? bodyBytes === undefined : chat.stream === undefined && to.kind !== 'balancer';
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

/** Returns the key of a probe, and the keys of the HTTP requests that it contains. */
const keysOf = (probe: ProbeRequest): readonly string[] =>
  probe.kind === 'bracket' ? [probe.key, ...probe.stimuli.map(({ key }) => key)] : [probe.key];
