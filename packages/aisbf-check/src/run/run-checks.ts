import type { Check } from '../checks/core/check.js';
import { checksFor } from '../checks/own/load-own-checks.js';
import { OwnCheckError } from '../checks/own/own-check-error.js';
import { allChecks } from '../checks/registry.js';
import type { Cluster } from '../cluster-file/cluster.js';
import { findClusterFile } from '../cluster-file/find-cluster-file.js';
import { loadCluster } from '../cluster-file/load.js';
import { placed } from '../cluster-file/problem.js';
import { withProxy } from '../cluster-file/with-proxy.js';
import type { EarlierCheck } from '../compat/earlier-check.js';
import { todaysCheck } from '../compat/todays-check.js';
import type { Baseline } from '../diagnose/policy/baseline.js';
import { type CaseId, caseId } from '../model/case-id.js';
import type { ComparedClusters } from '../model/configuration-snapshot.js';
import type { Allowance } from '../model/effect.js';
import type { Finding } from '../model/finding.js';
import { omitUndefined } from '../model/omit-undefined.js';
import { SPECS_CHECK } from '../model/spec.js';
import type { TestCase } from '../model/test-case.js';
import type { TestDataEvent } from '../model/test-data.js';
import type { TestResult } from '../model/test-result.js';
import type { Selection } from '../probe/plan.js';
import type { ShardOf } from '../probe/shard.js';
import type { FailedCall } from '../probe/targets/provider-guard.js';
import { timeLimit } from '../probe/time-limit.js';
import type { RunEvent, RunRecord } from '../record/events.js';
import { KeptRecord } from '../record/kept-record.js';
import type { Assessment } from '../report/assessment.js';
import { checksOfSpecs, selectedSpecs } from '../specs/select-specs.js';
import { greenResults } from './green-results.js';

export interface RunChecksOptions {
  /** A loaded cluster, or the path of a cluster file. Left out: `$AISBF_CHECK_CLUSTER`, else `aisbf-check.yaml` in the current folder. */
  readonly cluster?: Cluster | string | undefined;
  /** Where the cluster file's `${NAME}`s come from; default the process's own. */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
  /** Default: all checks of this package, and those in `checks` beside the cluster file where a file is named. */
  readonly checks?: readonly (Check | EarlierCheck)[] | undefined;
  /** Ids of checks that the cluster has and `checks` lacks: the record says that the run was narrowed. */
  readonly skipped?: readonly string[] | undefined;
  /** Allowed beside what the cluster file allows. */
  readonly allow?: readonly Allowance[] | undefined;
  /**
   * The HTTP proxy of probes, before that of the cluster file: `env` (HTTP_PROXY, HTTPS_PROXY, NO_PROXY of `env`), `none`, or an address in
   * which a password is a `${NAME}`. Left out: the file's; where it declares none, probes go directly whatever the environment says.
   */
  readonly proxy?: string | undefined;
  /** Unique prompts and row names come from it; default a random one. */
  readonly seed?: string | undefined;
  /**
   * The part of the run to make, where several machines share it: `{ index: 1, of: 3 }`. All need the same `seed`. Its record is to be merged with those of the
   * others: a part alone names no cause.
   */
  readonly shard?: ShardOf | undefined;
  /** The place that it is probed from, to merge its record with those of other places. */
  readonly vantage?: string | undefined;
  /** Name of the record whose failed test cases are repeated: in a history such runs stand apart. */
  readonly replayOf?: string | undefined;
  /**
   * Where a failure has several explanations, test cases are judged again to tell which one is right, with at most 48 requests. Left out: those
   * that only read; true: also those that use what is allowed; false: none.
   */
  readonly disambiguate?: boolean | undefined;
  /** Narrows the run to test cases of these nodes. */
  readonly nodes?: readonly string[] | undefined;
  /** Narrows the run to test cases of these routes. */
  readonly routes?: readonly string[] | undefined;
  /** Narrows the run to test cases of these identities. */
  readonly identities?: readonly string[] | undefined;
  /** Narrows the run to the specs with these names. */
  readonly specs?: readonly string[] | undefined;
  /** Narrows the run to the specs with one of these tags. Together with `specs`, a spec must match both. */
  readonly tags?: readonly string[] | undefined;
  /** Calls that failed in an earlier run. Their providers get no further call from those nodes, unless `harm` is allowed. */
  readonly failedProviders?: readonly FailedCall[] | undefined;
  /** Path of the run record to write; left out: none is written. */
  readonly record?: string | undefined;
  readonly failOn?: 'error' | 'warning' | undefined;
  /** A run whose findings are known: they stay listed and fail nothing. */
  readonly baseline?: Baseline | undefined;
  /** What `gate --against` read of this cluster and its reference. Their differences are part of the result. */
  readonly compared?: ComparedClusters | undefined;
  /** Ends the run early as `signal` does, after so many milliseconds; what is left is skipped with that reason. Left out: never. */
  readonly timeoutMs?: number | undefined;
  /** Ends the run early: what was put in is taken out again, and what was seen is judged. */
  readonly signal?: AbortSignal | undefined;
  /** Told where the record cannot be written any more: the run goes on without it. Left out: the run ends with that error. */
  readonly onRecordLost?: ((error: Error) => void) | undefined;
  /** Told of what is probably a mistake in the cluster file, such as an unknown id below `require`, which leaves the run inconclusive. */
  readonly onWarning?: ((text: string) => void) | undefined;
  /** Told of every event as it happens. */
  readonly onEvent?: ((event: RunEvent) => void) | undefined;
  /**
   * Told of the result of each test case as soon as there is one. What the diagnosis finds may still change it: a late response says nothing of a
   * node if this machine was busy.
   */
  readonly onJudged?: ((testCase: TestCase, result: TestResult) => void) | undefined;
  /** Told of each finding that is certain before the run ends, once; not of waived ones. Its counts are those of that moment. */
  readonly onFinding?: ((finding: Finding) => void) | undefined;
  /** Told once of each component that leaves a read without a response for some seconds. That is no finding yet. */
  readonly onWaiting?: ((components: readonly string[], seconds: number) => void) | undefined;
  /** Told before test data is written to the cluster, and when it is removed or left behind; always with the statement that removes it. */
  readonly onTestData?: ((event: TestDataEvent) => void) | undefined;
  /** Ends the run at the first certain finding that fails it. A shard names no cause, so it runs to its end. */
  readonly first?: boolean | undefined;
  /** When it is, for the record and for the expiry dates of waivers. Default: now. */
  readonly now?: Date | undefined;
}

export interface RunChecksResult extends Assessment {
  readonly recordPath?: string | undefined;
}

/** What a run is about. */
export interface Subject {
  readonly cluster: Cluster;
  readonly checks: readonly Check[];
}

/** The cluster with what the caller allows and declares, and the checks to run over it. */
export async function subjectOf(options: RunChecksOptions): Promise<Subject> {
  const { cluster, allow, proxy, env = process.env, onWarning } = options;
  const checks = options.checks?.map(todaysCheck);
  const sent = (declared: Cluster): Cluster => allowing(withProxy(declared, proxy, env), allow);
  if (typeof cluster === 'object') return { cluster: sent(cluster), checks: checks ?? allChecks };
  const file = await findClusterFile({ option: cluster, env, cwd: process.cwd() });
  // Which checks there are besides these is not known where a caller brings some: what `require` names is told by the result then.
  const known = checks === undefined ? await checksFor(file) : undefined;
  const loaded = await loadCluster(
    file,
    { ...env },
    known?.map(({ id }) => id),
    (problem) => onWarning?.(placed(problem, file)),
  );
  if (loaded.specs !== undefined && known?.some((check) => check.id === SPECS_CHECK && !allChecks.includes(check)) === true)
    throw new OwnCheckError(
      file,
      `the id ${SPECS_CHECK} of your own check is needed for the specs that this file names`,
      'give the check another id',
    );
  const named = cluster === undefined ? loaded : { ...loaded, file: cluster };
  return { cluster: sent(named), checks: checks ?? known ?? allChecks };
}

/** The cluster with what the caller allows added to what its file allows. */
export const allowing = (cluster: Cluster, allow: readonly Allowance[] = []): Cluster => ({
  ...cluster,
  allow: [...new Set([...cluster.allow, ...allow])],
});

/** What the run was narrowed to, for the record: it says what is required of the result. */
export function selectionOf(options: RunChecksOptions): Selection | undefined {
  const { cluster, checks, skipped = [], nodes, routes, identities } = options;
  const loaded = typeof cluster === 'object' ? cluster : undefined;
  const spec = selectedSpecs(loaded?.specs, options);
  const hasAll = checks === undefined || (skipped.length === 0 && allChecks.every((one) => checks.includes(one)));
  const selectedChecks = hasAll ? undefined : checks.map(({ id }) => id);
  const check = spec === undefined ? selectedChecks : checksOfSpecs(loaded, spec);
  const wanted = Object.entries({ check, node: nodes, route: routes, identity: identities, spec });
  const fields = wanted.flatMap(([name, ids]) => (ids === undefined ? [] : [[name, ids] as const]));
  return fields.length === 0 ? undefined : Object.fromEntries(fields);
}

function recordOf(events: readonly RunEvent[], path: string | undefined): RunRecord {
  const only = <T extends RunEvent['type']>(type: T) =>
    events.filter((event): event is Extract<RunEvent, { type: T }> => event.type === type);
  const [started] = only('run-started');
  if (started === undefined)
    throw new Error('Failed to run the checks: the run did not start. Please report this with the output of --debug.');
  const [decided] = only('contract-decided');
  const [planned] = only('planned');
  const repeated = only('repeated');
  const [ended] = only('run-ended');
  return {
    started,
    observations: only('observed').map(({ observation }) => observation),
    ...omitUndefined({ path, decided, planned }),
    ...(repeated.length === 0 ? {} : { repeated }),
    ...omitUndefined({ ended }),
  };
}

type Loaded = typeof import('./probe-and-judge.js');

/** What to repeat follows from all failures, and a part of a run knows its own only. */
const repeats = ({ disambiguate, shard }: RunChecksOptions): boolean => disambiguate ?? shard === undefined;

/** Adds the required ids that no check has. Which checks exist is known only if the caller names the skipped ones. */
function withUnknownChecks(event: RunEvent, { skipped }: RunChecksOptions): RunEvent {
  if (event.type !== 'run-started' || skipped === undefined) return event;
  const known = [...event.checks.map(({ id }) => id), ...skipped];
  const unknownChecks = (event.cluster.require ?? []).filter((id) => !known.includes(id));
  return unknownChecks.length === 0 ? event : { ...event, unknownChecks };
}

const withCompared = (event: RunEvent, { compared }: RunChecksOptions): RunEvent =>
  event.type === 'run-started' && compared !== undefined ? { ...event, compared } : event;

const withCertain = (event: RunEvent, certain: readonly string[] | undefined): RunEvent =>
  event.type === 'run-ended' && certain !== undefined ? { ...event, certain } : event;

/** Runs the checks and writes the record as it happens. */
async function recordRun(
  { cluster, checks }: Subject,
  options: RunChecksOptions,
  { run, repeatsAmong, EarlyFindings }: Loaded,
): Promise<RunRecord> {
  const events: RunEvent[] = [];
  using limit = timeLimit(options.timeoutMs);
  using kept = new KeptRecord(options);
  const selection = selectionOf({ ...options, cluster });
  const looksEarly = options.shard === undefined && (options.first === true || options.onFinding !== undefined);
  const early = looksEarly ? new EarlyFindings(checks, options) : undefined;
  const runOptions = {
    ...omitUndefined({
      now: options.now,
      seed: options.seed,
      vantage: options.vantage,
      replayOf: options.replayOf,
      shard: options.shard,
      selection,
    }),
    onJudged: options.onJudged,
    onWaiting: options.onWaiting,
    onTestData: options.onTestData,
    failedProviders: options.failedProviders,
    interim: early,
    ...(repeats(options) ? { chooseRepeats: repeatsAmong(checks, options.disambiguate ? cluster.allow : []) } : {}),
    signal: options.signal === undefined ? limit.signal : AbortSignal.any([options.signal, limit.signal]),
  };
  for await (const happened of run(cluster, checks, runOptions)) {
    const event = withCertain(withUnknownChecks(withCompared(happened, options), options), early?.endedWith);
    kept.write(event);
    events.push(event);
    options.onEvent?.(event);
  }
  return recordOf(events, kept.path);
}

/**
 * Asks a cluster everything that the checks want to know, judges the answers and says what is to blame.
 * @throws {ClusterFileError} where the cluster file cannot be used
 * @throws {ProxyOptionError} where `proxy` is none
 * @throws {OwnCheckError} where a check of one's own cannot be used
 */
export async function runChecks(options: RunChecksOptions = {}): Promise<RunChecksResult> {
  const subject = await subjectOf(options);
  // Half of all code, which a plan does without. Not while responses are timed: to load it takes a tenth of a second.
  const loaded = await import('./probe-and-judge.js');
  const results = new Map<CaseId, TestResult>();
  const onJudged = (testCase: TestCase, result: TestResult): void => {
    results.set(caseId(testCase), result);
    options.onJudged?.(testCase, result);
  };
  const record = await recordRun(subject, { ...options, onJudged }, loaded);
  const { now = new Date(), failOn, baseline } = options;
  const known = greenResults(record, subject.checks, results);
  const assessment = loaded.assessWith(record, subject.checks, { now, recordPath: record.path, failOn, baseline }, known);
  return { ...assessment, recordPath: record.path };
}
