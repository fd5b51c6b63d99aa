import type { BracketResponse, Outcome } from '../../../model/observation.js';
import type { BracketRequest, ReadRequest } from '../../../model/probe-request.js';
import type { Session } from '../../session.js';
import { poll } from '../poll.js';
import { safeOutcome } from '../safe-outcome.js';
import { readInSequence } from '../send-store.js';
import { evaluateCondition } from './read-condition.js';

// The pauses between polls grow, because a node may write with a delay.

const FIRST_PAUSE_MS = 20;
const PAUSE_GROWTH = 1.5;
const MAX_PAUSE_MS = 250;

type Step = BracketRequest['after'][number];
type StepResponse = BracketResponse['after'][number];
type ConcurrentReads = NonNullable<BracketResponse['meanwhile']>;

/**
 * Returns the result from before the stimuli that `read` is compared with. A read with the same key is preferred. Without such a read,
 * the reads before and after the stimuli are paired by position.
 */
function baselineOf(bracket: BracketRequest, read: ReadRequest, index: number, before: readonly Outcome[]): Outcome | undefined {
  const indexOfSameRead = bracket.before.findIndex((candidate) => candidate.key === read.key);
  return before[indexOfSameRead >= 0 ? indexOfSameRead : index];
}

/** Polls a store until the step's condition holds, can no longer hold, or its time is up. */
function readUntil(session: Session, step: Step, baseline: Outcome | undefined, mayStillChange: () => boolean): Promise<StepResponse> {
  const startMs = session.now();
  return poll(session.signal, async (count) => {
    const outcome = await safeOutcome(() => readInSequence(session, step.read));
    const state = evaluateCondition(outcome, step.until, baseline);
    const waitedMs = session.now() - startMs;
    const isOver = !mayStillChange() || waitedMs >= step.withinMs || outcome.kind !== 'answered';
    return {
      result: { outcome, satisfied: state === 'satisfied', waitedMs },
      isFinal: state !== 'not-yet' || isOver,
      pauseMs: Math.min(FIRST_PAUSE_MS * PAUSE_GROWTH ** (count - 1), MAX_PAUSE_MS),
    };
  });
}

export function readAfter(
  session: Session,
  bracket: BracketRequest,
  before: readonly Outcome[],
  shouldPoll: boolean,
): Promise<StepResponse[]> {
  const steps = bracket.after.map((step, index) =>
    readUntil(session, step, baselineOf(bracket, step.read, index, before), () => shouldPoll),
  );
  return Promise.all(steps);
}

/** Runs the reads during the stimuli. A read whose condition is still unmet is polled until the stimuli have ended. */
export function readMeanwhile(
  session: Session,
  { meanwhile = [] }: BracketRequest,
  haveStimuliEnded: () => boolean,
): Promise<ConcurrentReads> {
  const fromMs = session.now();
  const steps = meanwhile.map(async (step) => {
    const stepWithoutTimeLimit = { ...step, withinMs: Number.POSITIVE_INFINITY };
    const noBaseline = undefined;
    const { outcome, satisfied, waitedMs } = await readUntil(session, stepWithoutTimeLimit, noBaseline, () => !haveStimuliEnded());
    return { outcome, satisfied, atMs: fromMs + waitedMs };
  });
  return Promise.all(steps);
}
