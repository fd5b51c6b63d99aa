import type { ErrorClass, Observation, Outcome, StoreWatch } from '../model/observation.js';
import type { ProbeRequest, ReadRequest } from '../model/probe-request.js';
import type { Sample } from './sample.js';

export type StoreSample = Sample & { readonly store: 'mysql' | 'redis' };

/** These errors are caused by the account in the cluster file or by this machine, and not by the store. */
const CLIENT_SIDE_ERRORS: readonly ErrorClass[] = ['store-rejected', 'store-denied', 'store-tls', 'store-unknown-database', 'observer'];

function kindsOf(request: ReadRequest): readonly string[] {
  if (request.kind === 'redis') return request.op.name === 'time' || request.op.name === 'watch' ? [] : ['reads'];
  if (/^\s*SHOW/.test(request.sql)) return [];
  return /^\s*SELECT/.test(request.sql) ? ['reads'] : ['writes'];
}

/** Whether the request only starts or reads the watch, a background poll of Redis. The round trips of the watch are counted separately. */
const isAboutWatch = (request: ReadRequest, { kind }: Outcome): boolean =>
  request.kind === 'redis' && request.op.name.startsWith('watch') && kind === 'answered';

/** MySQL's error 1792 rejects a write in a read-only session, which is intended. */
const isRefusedOnPurpose = (request: ReadRequest, outcome: Outcome): boolean =>
  request.effect === 'read' && outcome.kind === 'unanswered' && outcome.errorNumber === 1792;

type Step = readonly [request: ProbeRequest | undefined, outcome: Outcome, isLast?: true];

/** Returns the steps of a probe that have their own outcome. For a probe with several steps, these are its writes and its final reads. */
function stepsOf({ question: request, outcome }: Observation): readonly Step[] {
  const answer = outcome.kind === 'answered' ? outcome.answer : undefined;
  if (request.kind === 'convergence') {
    const outcomes = answer?.kind === 'convergence' ? answer.changes.map((change) => change.made) : [outcome];
    return outcomes.map((changeOutcome, index) => [request.changes[index]?.make, changeOutcome]);
  }
  if (request.kind !== 'bracket') return [[request, outcome]];
  const after = answer?.kind === 'bracket' ? answer.after : [];
  return [[request.setup[0], outcome], ...after.map((step, index): Step => [request.after[index]?.read, step.outcome, true])];
}

function samplesOf(observation: Observation): readonly StoreSample[] {
  const { question, atMs, durationMs } = observation;
  return stepsOf(observation).flatMap(([request, outcome, isLast]) => {
    if ((request?.kind !== 'sql' && request?.kind !== 'redis') || outcome.kind === 'withheld') return [];
    const failed = outcome.kind === 'unanswered';
    if (isAboutWatch(request, outcome) || isRefusedOnPurpose(request, outcome) || (failed && CLIENT_SIDE_ERRORS.includes(outcome.class)))
      return [];
    const toMs = atMs + durationMs;
    const errorText = failed ? { said: `"${outcome.message}"` } : {};
    const store = request.kind === 'sql' ? 'mysql' : 'redis';
    return { store, key: question.key, fromMs: isLast ? toMs : atMs, toMs, failed, kinds: kindsOf(request), ...errorText };
  });
}

const watchIn = ({ outcome }: Observation): StoreWatch | undefined =>
  outcome.kind === 'answered' && outcome.answer.kind === 'redis' ? outcome.answer.watch : undefined;

function watchSamples(observation: Observation | undefined): readonly StoreSample[] {
  const watch = observation && watchIn(observation);
  if (observation === undefined || watch === undefined) return [];
  const beganMs = observation.atMs + observation.durationMs - watch.forMs;
  const said = `"${[...watch.lost.words, ...watch.writes.words][0] ?? 'no reply'}"`;
  return (watch.looks ?? []).map(([sentMs, tookMs, kind, failed]) => {
    const fromMs = beganMs + sentMs;
    return {
      store: 'redis',
      key: observation.question.key,
      fromMs,
      toMs: fromMs + tookMs,
      failed,
      kinds: [kind],
      ...(failed ? { said } : {}),
    };
  });
}

/** Returns the commands that a run sent directly to MySQL and Redis, as samples for the detection of failure patterns. */
export const storeSamples = (observations: readonly Observation[]): readonly StoreSample[] => [
  ...observations.flatMap(samplesOf),
  ...watchSamples(observations.findLast(watchIn)),
];
