import { performance } from 'node:perf_hooks';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Judging } from '../../checks/core/judging.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import type { Session } from '../session.js';
import { collector, lowestPhase, type PlannedCase } from './collect-probes.js';
import { chatsFirst, startable, withOneExclusiveTest } from './constraints.js';
import { Opening } from './opening.js';
import { Batches } from './pending-probes.js';

/** No check needs nearly as many; one that always asks something new must not run for ever. */
const MAX_ROUNDS = 250;
/** After new responses the test cases go on at once, but take no more than one part in so many of the time. */
const SHARE_OF_TIME = 10;

function nextOf(session: Session, open: readonly ProbeRequest[], batches: Batches, opening: Opening): readonly ProbeRequest[] {
  // Interrupted, none is sent: all are recorded as withheld at once.
  if (session.signal.aborted) return open;
  const followUps = open.filter(({ step }) => step?.isFollowUp === true);
  if (followUps.length > 0) return followUps;
  const underWay = batches.underWay();
  const awaited = batches.awaited(underWay);
  const admitted = chatsFirst(opening.admit(open, awaited), awaited);
  return withOneExclusiveTest(underWay.length === 0 ? lowestPhase(admitted) : startable(admitted, awaited, session.undecidedPlaces()));
}

/** Looks at a run in its quiet moments; `isIdle`: no probe is under way at all. */
export interface Onlooker {
  isDue(isIdle: boolean): boolean;
  /** @returns why the run ends here; what is under way has been told to end then */
  look(isIdle: boolean): string | undefined;
}

/** A run must not end early between the write of a spec and its cleanup. */
const isQuiet = ({ round, signal, inFlight, specWrites }: Session): boolean =>
  round > 0 && !signal.aborted && inFlight.isQuiet && !specWrites.needsCleanup;

/**
 * Sends what the test cases want to know until nobody wants to know anything more. Each goes on as soon as it has a response, and what it wants
 * next is sent at once where {@link startable} lets it.
 *
 * @param judge makes the work that judges one of them
 * @returns why it ended otherwise
 */
export async function sendAll(
  session: Session,
  planned: readonly PlannedCase[],
  judge: (planned: PlannedCase) => Judging<unknown>,
  onlooker?: Onlooker,
): Promise<string | undefined> {
  const collect = collector(session, planned, judge);
  const batches = new Batches(session);
  const opening = new Opening();
  const isDue = (): boolean => onlooker !== undefined && isQuiet(session) && onlooker.isDue(batches.isIdle);
  let isHeld = false;
  let maxRounds = MAX_ROUNDS;
  for (;;) {
    const fromMs = performance.now();
    const open = batches.without(collect(!batches.isEmpty && !isHeld));
    if (open.length === 0 && batches.isEmpty) return undefined;
    session.waits.want(open);
    if (isDue() && (open.length > 0 || !batches.isIdle)) {
      const reason = onlooker?.look(batches.isIdle);
      if (reason !== undefined) {
        await batches.end();
        return reason;
      }
      // Connections that were closed meanwhile must leave the pool first.
      await nextTurn();
      // Responses may have come meanwhile, and the last batch may have ended.
      isHeld = true;
      continue;
    }
    const next = open.length === 0 ? open : nextOf(session, open, batches, opening);
    isHeld = next.length < open.length;
    if (next.length > 0) {
      if (batches.isNewRound) {
        // A spec has a fixed number of steps and polls, so its rounds need no limit.
        if (next.some(({ step }) => step !== undefined)) maxRounds++;
        if (session.round === maxRounds) return `checks still wanted more probes after ${MAX_ROUNDS} rounds`;
        session.round++;
      }
      session.waits.begin(next);
      batches.begin(next);
    }
    await batches.change(SHARE_OF_TIME * (performance.now() - fromMs), isDue);
  }
}
