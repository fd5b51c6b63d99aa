import type { BracketResponse, Outcome } from '../../../model/observation.js';
import type { BracketRequest, ReadRequest } from '../../../model/probe-request.js';
import type { Session } from '../../session.js';
import { pause } from '../pause.js';
import { safeOutcome } from '../safe-outcome.js';
import { readWithin } from '../send-store.js';
import { judgeRead } from './read-condition.js';

const FIRST_PAUSE_MS = 20;
const MAX_PAUSE_MS = 250;

type Step = BracketRequest['after'][number];
type StepResponse = BracketResponse['after'][number];
type Beside = NonNullable<BracketResponse['meanwhile']>;

/** The `before` read that an `after` read is compared with: the same read, else the one at the same place. */
function baselineOf(bracket: BracketRequest, read: ReadRequest, index: number, before: readonly Outcome[]): Outcome | undefined {
  const same = bracket.before.findIndex((candidate) => candidate.key === read.key);
  return before[same >= 0 ? same : index];
}

/**
 * Reads again and again until it is good enough, it can no longer become so, or its time is up.
 *
 * @param isPatient false: nothing can come any more, so this read is the last
 */
async function readUntil(session: Session, step: Step, before: Outcome | undefined, isPatient: () => boolean): Promise<StepResponse> {
  const from = session.now();
  for (let pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(pauseMs * 1.5, MAX_PAUSE_MS)) {
    const outcome = await safeOutcome(() => readWithin(session, step.read));
    const judged = judgeRead(outcome, step.until, before);
    const waitedMs = session.now() - from;
    const over = !isPatient() || waitedMs >= step.withinMs || session.signal.aborted || outcome.kind !== 'answered';
    if (judged !== 'not-yet' || over) return { outcome, satisfied: judged === 'satisfied', waitedMs };
    await pause(pauseMs, session.signal);
  }
}

/** All reads after the stimuli, at once. */
export function readAfter(
  session: Session,
  bracket: BracketRequest,
  before: readonly Outcome[],
  patient: boolean,
): Promise<StepResponse[]> {
  const steps = bracket.after.map((step, index) => readUntil(session, step, baselineOf(bracket, step.read, index, before), () => patient));
  return Promise.all(steps);
}

/** The reads beside the stimuli, at once; each is asked a last time when these are over. */
export function readMeanwhile(session: Session, { meanwhile = [] }: BracketRequest, isOver: () => boolean): Promise<Beside> {
  const fromMs = session.now();
  const steps = meanwhile.map(async (step) => {
    const endless = { ...step, withinMs: Number.POSITIVE_INFINITY };
    const { outcome, satisfied, waitedMs } = await readUntil(session, endless, undefined, () => !isOver());
    return { outcome, satisfied, atMs: fromMs + waitedMs };
  });
  return Promise.all(steps);
}
