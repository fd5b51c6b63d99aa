import type { ErrorClass, Observation, Outcome, StoreWatch } from '../model/observation.js';
import type { ProbeRequest, ReadRequest } from '../model/probe-request.js';
import type { Sample } from './sample.js';

export type StoreSample = Sample & { readonly store: 'mysql' | 'redis' };

/** These errors are caused by the account in the cluster file or by this machine (`observer`), and not by the store. */
const CLIENT_SIDE_ERRORS: readonly ErrorClass[] = ['store-rejected', 'store-denied', 'store-tls', 'store-unknown-database', 'observer'];

/** Commands that touch no data count as neither. */
function kindsOf(request: ReadRequest): readonly string[] {
  if (request.kind === 'redis') return request.op.name === 'time' || request.op.name === 'watch' ? [] : ['reads'];
  if (/^\s*SHOW/.test(request.sql)) return [];
  return /^\s*SELECT/.test(request.sql) ? ['reads'] : ['writes'];
}

/** Whether the request only starts the watch or fetches its results. The polls of the watch become samples in `watchSamples`. */
const isAboutWatch = (request: ReadRequest, { kind }: Outcome): boolean =>
  request.kind === 'redis' && request.op.name.startsWith('watch') && kind === 'answered';

const MYSQL_WRITE_IN_READ_ONLY_SESSION = 1792;

/** Whether MySQL rejected a write that was sent as a read. The read-only session is meant to do that. */
export const isRefusedOnPurpose = (request: ReadRequest, outcome: Outcome): boolean =>
  request.effect === 'read' && outcome.kind === 'unanswered' && outcome.errorNumber === MYSQL_WRITE_IN_READ_ONLY_SESSION;

interface Step {
  readonly request: ProbeRequest | undefined;
  readonly outcome: Outcome;
  /** True if the step ran at the very end of its probe. */
  readonly isLast?: true;
}

export function stepsOf({ question, outcome }: Observation): readonly Step[] {
  const response = outcome.kind === 'answered' ? outcome.answer : undefined;
  if (question.kind === 'convergence') {
    const outcomes = response?.kind === 'convergence' ? response.changes.map((change) => change.made) : [outcome];
    return outcomes.map((changeOutcome, index) => ({ request: question.changes[index]?.make, outcome: changeOutcome }));
  }
  if (question.kind !== 'bracket') return [{ request: question, outcome }];
  const finalResults = response?.kind === 'bracket' ? response.after : [];
  const finalReads = finalResults.map(
    (result, index): Step => ({ request: question.after[index]?.read, outcome: result.outcome, isLast: true }),
  );
  return [{ request: question.setup[0], outcome }, ...finalReads];
}

function samplesOf(observation: Observation): readonly StoreSample[] {
  const { question, atMs, durationMs } = observation;
  const toMs = atMs + durationMs;
  const samples: StoreSample[] = [];
  for (const { request, outcome, isLast } of stepsOf(observation)) {
    if (request?.kind !== 'sql' && request?.kind !== 'redis') continue;
    const wasSkipped = outcome.kind === 'withheld';
    if (wasSkipped || isAboutWatch(request, outcome) || isRefusedOnPurpose(request, outcome)) continue;
    const failed = outcome.kind === 'unanswered';
    if (failed && CLIENT_SIDE_ERRORS.includes(outcome.class)) continue;
    const failure = failed ? { errorText: `"${outcome.message}"` } : {};
    const store = request.kind === 'sql' ? 'mysql' : 'redis';
    samples.push({ store, key: question.key, fromMs: isLast ? toMs : atMs, toMs, failed, kinds: kindsOf(request), ...failure });
  }
  return samples;
}

export const watchIn = ({ outcome }: Observation): StoreWatch | undefined =>
  outcome.kind === 'answered' && outcome.answer.kind === 'redis' ? outcome.answer.watch : undefined;

function watchSamples(observation: Observation | undefined): readonly StoreSample[] {
  const watch = observation && watchIn(observation);
  if (observation === undefined || watch === undefined) return [];
  const beganMs = observation.atMs + observation.durationMs - watch.forMs;
  const connectionErrors = watch.lost.words;
  const writeErrors = watch.writes.words;
  const errorText = `"${connectionErrors[0] ?? writeErrors[0] ?? 'no reply'}"`;
  const { looks = [] } = watch;
  return looks.map(([sentMs, tookMs, kind, failed]) => {
    const fromMs = beganMs + sentMs;
    return {
      store: 'redis',
      key: observation.question.key,
      fromMs,
      toMs: fromMs + tookMs,
      failed,
      kinds: [kind],
      ...(failed ? { errorText } : {}),
    };
  });
}

export const storeSamples = (observations: readonly Observation[]): readonly StoreSample[] => [
  ...observations.flatMap(samplesOf),
  ...watchSamples(observations.findLast(watchIn)),
];
