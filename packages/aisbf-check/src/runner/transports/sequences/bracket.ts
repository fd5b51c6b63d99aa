import type { BracketResponse, Observation, Outcome } from '../../../model/observation.js';
import type { BracketRequest, HttpRequest } from '../../../model/probe-request.js';
import { skipIfEffectForbidden, withheldOutcome } from '../../scheduler/permissions.js';
import { bearerKey, tokenMutexes } from '../../scheduler/required-mutexes.js';
import type { Session } from '../../session.js';
import { safeOutcome } from '../safe-outcome.js';
import { sendHttp, skipIfHarmful, skipIfInterrupted } from '../send-http.js';
import { readInSequence, runStatement } from '../send-store.js';
import { readAfter, readMeanwhile } from './bracket-reads.js';
import { Teardown } from './teardown.js';

interface BracketState {
  readonly bracket: BracketRequest;
  before: readonly Outcome[];
  readonly teardown: Teardown<BracketRequest>;
  readonly problems: string[];
  meanwhile?: Promise<BracketResponse['meanwhile']>;
  earlyOutcome?: Outcome;
  result?: Outcome;
}

/** The teardown always runs. A stimulus that has a response is not sent again, unless a bracket must read the store before it. */
export async function runBrackets(session: Session, brackets: readonly BracketRequest[]): Promise<void> {
  const fromMs = session.now();
  const states = brackets.map((bracket): BracketState => ({ bracket, before: [], teardown: new Teardown(session, bracket), problems: [] }));
  for (const state of states) skipIfForbidden(session, state);
  const release = await session.mutexes.acquire(tokenMutexes(stillRunning(states).map((state) => state.bracket)));
  try {
    await runSteps(session, states);
  } finally {
    release();
    for (const state of states) {
      const aborted: Outcome = { kind: 'unanswered', class: 'observer', message: 'the test sequence was aborted' };
      session.observe(state.bracket, state.result ?? state.earlyOutcome ?? aborted, fromMs);
    }
  }
}

const stillRunning = (states: readonly BracketState[]): readonly BracketState[] => states.filter((state) => !state.earlyOutcome);

/** Ends a bracket that cannot be sent, before it writes anything. A stimulus that could harm a provider is also recorded as skipped. */
function skipIfForbidden(session: Session, state: BracketState): void {
  const { bracket } = state;
  const unsent = bracket.stimuli.filter((stimulus) => mustSend(session, stimulus, [bracket]));
  const shortfall = session.budget.shortfallFor(unsent);
  const earlyOutcome =
    skipIfEffectForbidden(bracket, session.cluster.allow) ??
    (shortfall === undefined ? skipIfRedisIsDown(session, bracket) : withheldOutcome('budget', shortfall));
  if (earlyOutcome) {
    state.earlyOutcome = earlyOutcome;
    return;
  }
  for (const stimulus of unsent) {
    const skipped = skipIfHarmful(session, stimulus);
    if (!skipped) continue;
    state.earlyOutcome ??= skipped;
    session.observe(stimulus, skipped, session.now());
  }
}

/** If Redis is down and the bracket's results would all come from Redis, returns the Redis error. The bracket then spends nothing. */
function skipIfRedisIsDown({ ledgers: { redisFailure } }: Session, { after }: BracketRequest): Outcome | undefined {
  const readsOnlyRedis = after.length > 0 && after.every(({ read }) => read.kind === 'redis');
  return readsOnlyRedis ? redisFailure : undefined;
}

function mustSend(session: Session, stimulus: HttpRequest, brackets: readonly BracketRequest[]): boolean {
  if (!session.responses.has(stimulus.key)) return true;
  return brackets.some((bracket) => bracket.before.length > 0 && bracket.stimuli.some(({ key }) => key === stimulus.key));
}

async function runSteps(session: Session, states: readonly BracketState[]): Promise<void> {
  for (const state of stillRunning(states)) {
    const skipped = skipIfInterrupted(session) ?? session.depth?.skipIfOutOfTime(state.bracket);
    if (skipped) state.earlyOutcome = skipped;
  }
  const started = stillRunning(states);
  try {
    await Promise.all(started.map((state) => prepare(session, state)));
    let haveStimuliEnded = false;
    for (const state of stillRunning(states)) state.meanwhile = readMeanwhile(session, state.bracket, () => haveStimuliEnded);
    const sent = await sendStimuli(session, stillRunning(states)).finally(() => {
      haveStimuliEnded = true;
    });
    await Promise.all(stillRunning(states).map((state) => readResults(session, state, sent)));
  } finally {
    await Promise.all(started.map((state) => tearDown(session, state)));
  }
}

async function prepare(session: Session, state: BracketState): Promise<void> {
  for (const statement of state.bracket.setup) {
    const outcome = await state.teardown.write(statement, () => safeOutcome(() => runStatement(session, statement)));
    if (outcome.kind === 'answered') continue;
    state.earlyOutcome = outcome;
    return;
  }
  state.before = await Promise.all(state.bracket.before.map((read) => safeOutcome(() => readInSequence(session, read))));
  // Without a baseline the later reads would prove nothing, so the stimuli are not sent.
  const failedRead = state.before.find((outcome) => outcome.kind !== 'answered');
  if (failedRead) state.earlyOutcome = failedRead;
}

async function sendStimuli(session: Session, states: readonly BracketState[]): Promise<ReadonlyMap<string, Observation>> {
  const brackets = states.map((state) => state.bracket);
  const heldMutexKeys = new Set(tokenMutexes(brackets).map((mutex) => mutex.key));
  const stimuli = new Map(brackets.flatMap((bracket) => bracket.stimuli).map((stimulus) => [stimulus.key, stimulus]));
  const observations = await Promise.all(
    [...stimuli.values()].map((stimulus) => {
      const earlierObservation = session.responses.get(stimulus.key);
      if (earlierObservation && !mustSend(session, stimulus, brackets)) return earlierObservation;
      return sendHttp(session, stimulus, { holdsTokenMutex: heldMutexKeys.has(bearerKey(stimulus)) });
    }),
  );
  return new Map(observations.map((observation) => [observation.question.key, observation]));
}

async function readResults(session: Session, state: BracketState, sent: ReadonlyMap<string, Observation>): Promise<void> {
  const { bracket, before, problems } = state;
  const outcomes = bracket.stimuli.map((stimulus) => sent.get(stimulus.key)?.outcome);
  const firstSkipped = outcomes.find((outcome) => outcome?.kind === 'withheld');
  if (firstSkipped && outcomes.every((outcome) => outcome?.kind === 'withheld')) {
    state.result = firstSkipped;
    return;
  }
  // If no stimulus got a response, nothing more will reach the store, so one read is enough.
  const shouldPoll = outcomes.length === 0 || outcomes.some((outcome) => outcome?.kind === 'answered');
  const [after, meanwhile = []] = await Promise.all([readAfter(session, bracket, before, shouldPoll), state.meanwhile]);
  const concurrentReads = meanwhile.length === 0 ? {} : { meanwhile };
  // The teardown fills `problems` before this result is recorded.
  state.result = {
    kind: 'answered',
    answer: { kind: 'bracket', before, stimuli: bracket.stimuli.map(({ key }) => key), ...concurrentReads, after, problems },
  };
}

function noteRemoved(state: BracketState, rows: number | undefined): void {
  const { result } = state;
  if (rows === undefined || result?.kind !== 'answered' || result.answer.kind !== 'bracket') return;
  state.result = { ...result, answer: { ...result.answer, removed: (result.answer.removed ?? 0) + rows } };
}

async function tearDown(session: Session, state: BracketState): Promise<void> {
  const problems = await state.teardown.run(async (statement) => {
    const outcome = await safeOutcome(() => runStatement(session, statement));
    if (outcome.kind === 'answered' && outcome.answer.kind === 'sql') noteRemoved(state, outcome.answer.affected);
    return outcome;
  });
  state.problems.push(...problems);
}
