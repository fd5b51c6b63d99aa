import type { BracketResponse, Outcome } from '../../../model/observation.js';
import type { BracketRequest, ReadRequest } from '../../../model/probe-request.js';
import type { Session } from '../../session.js';
import { poll } from '../poll.js';
import { safeOutcome } from '../safe-outcome.js';
import { readInSequence } from '../send-store.js';
import { evaluateCondition } from './read-condition.js';

// A bracket is a probe that reads MySQL or Redis before, during (`meanwhile`) and after some HTTP requests, which are called its stimuli.
// This file makes the reads during and after those requests. It polls with growing pauses, because a node may write with a delay.

const FIRST_PAUSE_MS = 20;
const PAUSE_GROWTH = 1.5;
const MAX_PAUSE_MS = 250;

type Step = BracketRequest['after'][number];
type StepResponse = BracketResponse['after'][number];
type ConcurrentReads = NonNullable<BracketResponse['meanwhile']>;

/** Returns the earlier result to compare a read with: that of the same read before the stimuli, or else that at the same index. */
function baselineOf(bracket: BracketRequest, read: ReadRequest, index: number, before: readonly Outcome[]): Outcome | undefined {
  const same = bracket.before.findIndex((candidate) => candidate.key === read.key);
  return before[same >= 0 ? same : index];
}

/**
 * Polls a store until the step's condition holds, can no longer hold, or its time is up.
 *
 * @param mayStillChange returns false once nothing more can arrive, which makes the current read the last
 */
function readUntil(session: Session, step: Step, before: Outcome | undefined, mayStillChange: () => boolean): Promise<StepResponse> {
  const startMs = session.now();
  return poll(session.signal, async (count) => {
    const outcome = await safeOutcome(() => readInSequence(session, step.read));
    const state = evaluateCondition(outcome, step.until, before);
    const waitedMs = session.now() - startMs;
    const isOver = !mayStillChange() || waitedMs >= step.withinMs || outcome.kind !== 'answered';
    return {
      result: { outcome, satisfied: state === 'satisfied', waitedMs },
      isFinal: state !== 'not-yet' || isOver,
      pauseMs: Math.min(FIRST_PAUSE_MS * PAUSE_GROWTH ** (count - 1), MAX_PAUSE_MS),
    };
  });
}

/** Runs the store reads that a bracket makes after its requests (the stimuli), concurrently. */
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

/** Runs the store reads that a bracket makes while its stimuli are in flight. Each is sent a last time after they end. */
export function readMeanwhile(session: Session, { meanwhile = [] }: BracketRequest, isOver: () => boolean): Promise<ConcurrentReads> {
  const fromMs = session.now();
  const steps = meanwhile.map(async (step) => {
    const endless = { ...step, withinMs: Number.POSITIVE_INFINITY };
    const noBaseline = undefined;
    const { outcome, satisfied, waitedMs } = await readUntil(session, endless, noBaseline, () => !isOver());
    return { outcome, satisfied, atMs: fromMs + waitedMs };
  });
  return Promise.all(steps);
}
