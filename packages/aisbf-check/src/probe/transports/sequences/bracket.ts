import type { BracketResponse, Observation, Outcome } from '../../../model/observation.js';
import type { BracketRequest, HttpRequest } from '../../../model/probe-request.js';
import { forbiddenEffect, withheld } from '../../scheduler/permissions.js';
import { bearerKey, bearersToHold } from '../../scheduler/required-locks.js';
import type { Session } from '../../session.js';
import { safeOutcome } from '../safe-outcome.js';
import { forbiddenByHarm, interrupted, sendHttp } from '../send-http.js';
import { readWithin, runStatement } from '../send-store.js';
import { readAfter, readMeanwhile } from './bracket-reads.js';
import { Teardown } from './teardown.js';

/** One bracket on its way. `ended` is set where it came to nothing before its stimuli. */
interface Course {
  readonly bracket: BracketRequest;
  before: readonly Outcome[];
  readonly teardown: Teardown<BracketRequest>;
  readonly problems: string[];
  meanwhile?: Promise<BracketResponse['meanwhile']>;
  ended?: Outcome;
  result?: Outcome;
}

/**
 * Runs brackets that share stimuli: setups, reads before, stimuli at once, reads after, teardowns. Teardown runs whatever happened,
 * also when the run is interrupted. A stimulus that was answered before is not sent again, unless one of the brackets reads before
 * it: then only an answer in between can tell what it changed.
 */
export async function runBrackets(session: Session, brackets: readonly BracketRequest[]): Promise<void> {
  const fromMs = session.now();
  const courses = brackets.map((bracket): Course => ({ bracket, before: [], teardown: new Teardown(session, bracket), problems: [] }));
  for (const course of courses) refuse(session, course);
  const unlock = await session.locks.acquire(bearersToHold(going(courses).map((course) => course.bracket)));
  try {
    await pass(session, courses);
  } finally {
    unlock();
    for (const course of courses) {
      const lost: Outcome = { kind: 'unanswered', class: 'observer', message: 'the test sequence was aborted' };
      session.observe(course.bracket, course.result ?? course.ended ?? lost, fromMs);
    }
  }
}

const going = (courses: readonly Course[]): readonly Course[] => courses.filter((course) => !course.ended);

/** Before anything is written: what will not be sent anyway. A stimulus that harm forbids is recorded as such by itself. */
function refuse(session: Session, course: Course): void {
  const { bracket } = course;
  const unsent = bracket.stimuli.filter((stimulus) => mustSend(session, stimulus, [bracket]));
  const lack = session.budget.lacksFor(unsent);
  const ended =
    forbiddenEffect(bracket, session.cluster.allow) ?? (lack === undefined ? unreadable(session, bracket) : withheld('budget', lack));
  if (ended) {
    course.ended = ended;
    return;
  }
  for (const stimulus of unsent) {
    const harm = forbiddenByHarm(session, stimulus);
    if (!harm) continue;
    course.ended ??= harm;
    session.observe(stimulus, harm, session.now());
  }
}

/** Nothing is spent for what only Redis could show, where Redis was found to be gone. */
function unreadable({ harm: { cacheGone } }: Session, { after }: BracketRequest): Outcome | undefined {
  return after.length > 0 && after.every(({ read }) => read.kind === 'redis') ? cacheGone : undefined;
}

function mustSend(session: Session, stimulus: HttpRequest, brackets: readonly BracketRequest[]): boolean {
  if (!session.seen.has(stimulus.key)) return true;
  return brackets.some((bracket) => bracket.before.length > 0 && bracket.stimuli.some(({ key }) => key === stimulus.key));
}

async function pass(session: Session, courses: readonly Course[]): Promise<void> {
  const stop = interrupted(session);
  for (const course of going(courses)) if (stop) course.ended = stop;
  const started = going(courses);
  try {
    await Promise.all(started.map((course) => prepare(session, course)));
    let isOver = false;
    for (const course of going(courses)) course.meanwhile = readMeanwhile(session, course.bracket, () => isOver);
    const sent = await stimulate(session, going(courses)).finally(() => {
      isOver = true;
    });
    await Promise.all(going(courses).map((course) => conclude(session, course, sent)));
  } finally {
    await Promise.all(started.map((course) => tearDown(session, course)));
  }
}

async function prepare(session: Session, course: Course): Promise<void> {
  for (const statement of course.bracket.setup) {
    const outcome = await course.teardown.write(statement, () => safeOutcome(() => runStatement(session, statement)));
    if (outcome.kind === 'answered') continue;
    course.ended = outcome;
    return;
  }
  course.before = await Promise.all(course.bracket.before.map((read) => safeOutcome(() => readWithin(session, read))));
  // Without it nothing could be told afterwards, so nothing is spent.
  const missing = course.before.find((outcome) => outcome.kind !== 'answered');
  if (missing) course.ended = missing;
}

async function stimulate(session: Session, courses: readonly Course[]): Promise<ReadonlyMap<string, Observation>> {
  const brackets = courses.map((course) => course.bracket);
  const held = new Set(bearersToHold(brackets).map((wish) => wish.key));
  const stimuli = new Map(brackets.flatMap((bracket) => bracket.stimuli).map((stimulus) => [stimulus.key, stimulus]));
  const observations = await Promise.all(
    [...stimuli.values()].map((stimulus) => {
      const known = session.seen.get(stimulus.key);
      if (known && !mustSend(session, stimulus, brackets)) return known;
      return sendHttp(session, stimulus, held.has(bearerKey(stimulus)));
    }),
  );
  return new Map(observations.map((observation) => [observation.question.key, observation]));
}

async function conclude(session: Session, course: Course, sent: ReadonlyMap<string, Observation>): Promise<void> {
  const { bracket, before, problems } = course;
  const outcomes = bracket.stimuli.map((stimulus) => sent.get(stimulus.key)?.outcome);
  const unsent = outcomes.find((outcome) => outcome?.kind === 'withheld');
  if (unsent && outcomes.every((outcome) => outcome?.kind === 'withheld')) {
    course.result = unsent;
    return;
  }
  const patient = outcomes.length === 0 || outcomes.some((outcome) => outcome?.kind === 'answered');
  const [after, meanwhile = []] = await Promise.all([readAfter(session, bracket, before, patient), course.meanwhile]);
  const beside = meanwhile.length === 0 ? {} : { meanwhile };
  // `problems` is filled by the teardown, which comes before this is recorded.
  course.result = {
    kind: 'answered',
    answer: { kind: 'bracket', before, stimuli: bracket.stimuli.map(({ key }) => key), ...beside, after, problems },
  };
}

function noteRemoved(course: Course, rows: number | undefined): void {
  const { result } = course;
  if (rows === undefined || result?.kind !== 'answered' || result.answer.kind !== 'bracket') return;
  course.result = { ...result, answer: { ...result.answer, removed: (result.answer.removed ?? 0) + rows } };
}

async function tearDown(session: Session, course: Course): Promise<void> {
  const problems = await course.teardown.run(async (statement) => {
    const outcome = await safeOutcome(() => runStatement(session, statement));
    if (outcome.kind === 'answered' && outcome.answer.kind === 'sql') noteRemoved(course, outcome.answer.affected);
    return outcome;
  });
  course.problems.push(...problems);
}
