import type { ErrorClass, Observation, Outcome, StoreWatch } from '../model/observation.js';
import type { RedisRequest, SqlRequest } from '../model/probe-request.js';
import type { Sample } from './sample.js';
import { isRefusedOnPurpose, type ProbeStep, stepsOf } from './store-steps.js';

// A sample says when one request ran and whether it failed, which is what the search for a pattern of failures needs. This file makes
// samples of the commands that this tool sends to the stores, MySQL and Redis. They come from two sources:
// - the probes of checks, each of which is recorded as an observation. In Redis, these never write.
// - the Redis watch, which pings, reads and writes in the background of the whole run. The probe `watch` starts it, and the probe `watched`
//   fetches its report.

type StoreCommand = SqlRequest | RedisRequest;
type StoreSample = Sample & { readonly store: 'mysql' | 'redis' };

/**
 * Returns a sample for each command that shows whether MySQL or Redis was working.
 *
 * @example A `SELECT 1` whose connection was refused gives a failed sample for `mysql`, with the kind `reads`. If MySQL rejected our
 * password instead, it gives none.
 */
export function storeSamples(observations: readonly Observation[]): readonly StoreSample[] {
  const ofProbes = observations.flatMap(samplesOfProbe);
  // Each report of the watch covers everything since its start, so the last report includes the earlier ones.
  const lastWatchReport = observations.findLast((observation) => watchIn(observation) !== undefined);
  return lastWatchReport === undefined ? ofProbes : [...ofProbes, ...samplesOfWatch(lastWatchReport)];
}

/** These errors are caused by the account in the cluster file or by this machine (`observer`), and not by the store. */
const CLIENT_SIDE_ERRORS: readonly ErrorClass[] = ['store-rejected', 'store-denied', 'store-tls', 'store-unknown-database', 'observer'];

function showsHealthOfStore(command: StoreCommand, outcome: Outcome): boolean {
  const wasNotSent = outcome.kind === 'withheld';
  if (wasNotSent) return false;
  if (outcome.kind === 'unanswered') {
    const isOwnFault = CLIENT_SIDE_ERRORS.includes(outcome.class) || isRefusedOnPurpose(command, outcome);
    return !isOwnFault;
  }
  // Starting the watch or fetching its report is no success of Redis. The watch's own commands are counted instead.
  const onlyControlsWatch = command.kind === 'redis' && ['watch', 'watched'].includes(command.op.name);
  return !onlyControlsWatch;
}

const SHOW_STATEMENT = /^\s*SHOW/;
const SELECT_STATEMENT = /^\s*SELECT/;

/** Returns `reads` or `writes`, so that a pattern such as "only writes fail" can be found. `SHOW` and `TIME` are neither. */
function kindsOf(command: StoreCommand): readonly string[] {
  if (command.kind === 'redis') {
    // The two probes of the watch get here only if they failed. A failed start is neither kind, and a failed report counts as a read.
    const isNeither = command.op.name === 'time' || command.op.name === 'watch';
    return isNeither ? [] : ['reads'];
  }
  if (SHOW_STATEMENT.test(command.sql)) return [];
  return SELECT_STATEMENT.test(command.sql) ? ['reads'] : ['writes'];
}

function sampleOfStep(observation: Observation, { request, outcome, isAtEnd }: ProbeStep): StoreSample | undefined {
  const goesToStore = request?.kind === 'sql' || request?.kind === 'redis';
  if (!goesToStore || !showsHealthOfStore(request, outcome)) return undefined;
  // Only the probe as a whole was timed. A step is given that whole time, unless it is known to have run at the end.
  const endMs = observation.atMs + observation.durationMs;
  const failed = outcome.kind === 'unanswered';
  return {
    store: request.kind === 'sql' ? 'mysql' : 'redis',
    key: observation.question.key,
    fromMs: isAtEnd ? endMs : observation.atMs,
    toMs: endMs,
    failed,
    kinds: kindsOf(request),
    ...(failed ? { errorText: `"${outcome.message}"` } : {}),
  };
}

/** A probe may consist of several requests, its steps, such as an insert and a later read. */
function samplesOfProbe(observation: Observation): readonly StoreSample[] {
  return stepsOf(observation).flatMap((step) => sampleOfStep(observation, step) ?? []);
}

/** Returns the report of the Redis watch, if this observation fetched it. */
export function watchIn({ outcome }: Observation): StoreWatch | undefined {
  return outcome.kind === 'answered' && outcome.answer.kind === 'redis' ? outcome.answer.watch : undefined;
}

/** The watch keeps error messages (`words`), but not for each command. So all its failures get the same text. */
function errorTextOfWatch({ lost: lostConnections, writes }: StoreWatch): string {
  const message = lostConnections.words[0] ?? writes.words[0] ?? 'no reply';
  return `"${message}"`;
}

function samplesOfWatch(report: Observation): readonly StoreSample[] {
  const watch = watchIn(report);
  if (watch === undefined) return [];
  // The watch counts time from its own start, and samples from the start of the run. It had run for `forMs` when its report arrived.
  const watchStartMs = report.atMs + report.durationMs - watch.forMs;
  const errorText = errorTextOfWatch(watch);
  // `looks` lists the first commands of the watch. The report has it only if a command failed or was slow.
  const commands = watch.looks ?? [];
  return commands.map(([sentMs, tookMs, kind, failed]) => {
    const fromMs = watchStartMs + sentMs;
    return {
      store: 'redis',
      key: report.question.key,
      fromMs,
      toMs: fromMs + tookMs,
      failed,
      kinds: [kind],
      ...(failed ? { errorText } : {}),
    };
  });
}
