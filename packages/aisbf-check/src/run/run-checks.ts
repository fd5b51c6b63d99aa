import { loadBuiltInAndOwnChecks } from '../checks/own/load-own-checks.js';
import { OwnCheckError } from '../checks/own/own-check-error.js';
import { allChecks } from '../checks/registry.js';
import type { Cluster } from '../cluster-file/cluster.js';
import { findClusterFile } from '../cluster-file/find-cluster-file.js';
import { loadCluster } from '../cluster-file/load.js';
import { formatProblem } from '../cluster-file/problem.js';
import { withProxy } from '../cluster-file/with-proxy.js';
import { toCurrentCheck } from '../compat/current-check.js';
import type { EarlierCheck } from '../compat/earlier-check.js';
import type { Baseline } from '../diagnose/policy/baseline.js';
import type { Check } from '../engine/check.js';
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
import { BestEffortRecord } from '../record/best-effort-record.js';
import type { RunEvent, RunRecord } from '../record/events.js';
import type { Assessment } from '../report/assessment.js';
import { checksOfSpecs, selectedSpecs } from '../specs/select-specs.js';
import { reusableResults } from './reusable-results.js';
import { warnOfUnnamedSpecs } from './unnamed-specs.js';

/** The options of `runChecks`. A run writes its probes and responses to a run record, from which the results are computed. */
export interface RunChecksOptions {
  /** A loaded cluster, or the path of a cluster file. The default is `$AISBF_CHECK_CLUSTER`, or else `aisbf-check.yaml` in the current folder. */
  readonly cluster?: Cluster | string | undefined;
  /** The variables that replace `${NAME}` in the cluster file. The default is `process.env`. */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
  /** The checks to run. The default is all built-in checks, plus the custom ones in the `checks` folder next to the cluster file. */
  readonly checks?: readonly (Check | EarlierCheck)[] | undefined;
  /** The ids of the available checks that are left out of `checks`. If there are any, the record notes that the run was not a full run. */
  readonly skipped?: readonly string[] | undefined;
  /** Permissions for side effects, in addition to those that the cluster file allows. */
  readonly allow?: readonly Allowance[] | undefined;
  /**
   * The HTTP proxy for probes, which overrides that of the cluster file. It is `env` (use HTTP_PROXY, HTTPS_PROXY and NO_PROXY), `none`, or a URL
   * whose password is written as `${NAME}`. If neither this option nor the file declares a proxy, probes connect directly and ignore those variables.
   */
  readonly proxy?: string | undefined;
  /** The seed from which row names are derived. Prompts are new in each run. The default is random. */
  readonly seed?: string | undefined;
  /**
   * The shard to run if several machines share the work, such as `{ index: 1, of: 3 }`. All shards need the same `seed`. A single shard reports no
   * root cause, so their records must be merged.
   */
  readonly shard?: ShardOf | undefined;
  /** A name for the machine or network that probes the cluster. It labels this record when it is merged with records from other places. */
  readonly vantage?: string | undefined;
  /** If this run repeats the failed test cases of an earlier run, the name of that run's record. The history keeps such repeats apart from regular runs. */
  readonly replayOf?: string | undefined;
  /**
   * If a failure has several explanations, the run repeats test cases to decide between them, with at most 48 requests. By default it repeats only
   * read-only test cases. `true` also repeats those with allowed side effects, and `false` repeats none.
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
  /** Provider calls that failed in an earlier run. The same node does not call the same provider again, unless the permission `harm` is given. */
  readonly failedProviders?: readonly FailedCall[] | undefined;
  /** The path to write the run record to. By default no record is written. */
  readonly record?: string | undefined;
  /** The lowest severity that fails the run. The default is `error`. */
  readonly failOn?: 'error' | 'warning' | undefined;
  /** An earlier run. Findings that it also has are listed, but do not fail this run. */
  readonly baseline?: Baseline | undefined;
  /** The configurations that `gate --against` read from this cluster and its reference. Their differences are part of the result. */
  readonly compared?: ComparedClusters | undefined;
  /** Aborts the run after this many milliseconds, as `signal` does. The remaining test cases are skipped. By default there is no limit. */
  readonly timeoutMs?: number | undefined;
  /** Aborts the run. Test data is still cleaned up, and the responses received so far are evaluated. */
  readonly signal?: AbortSignal | undefined;
  /** Called if writing the record fails, after which the run continues without it. Without this callback, the run throws that error. */
  readonly onRecordLost?: ((error: Error) => void) | undefined;
  /** Called for each likely mistake in the cluster file, such as an unknown id in `require`, which makes the run inconclusive. */
  readonly onWarning?: ((text: string) => void) | undefined;
  /** Called for every event of the run as it happens. */
  readonly onEvent?: ((event: RunEvent) => void) | undefined;
  /**
   * Called as soon as a test case has a result. The final result may still differ: for example, a slow response does not count against a node if
   * this machine was overloaded.
   */
  readonly onJudged?: ((testCase: TestCase, result: TestResult) => void) | undefined;
  /** Called once for each finding that becomes certain before the run ends, unless it is waived. Its counts reflect the run at that moment. */
  readonly onFinding?: ((finding: Finding) => void) | undefined;
  /** Called once for each component that has not responded to a read for several seconds. This is not yet a finding. */
  readonly onWaiting?: ((components: readonly string[], seconds: number) => void) | undefined;
  /** During a wait of several seconds, called twice a second with what the run is waiting for. Called once with an empty list when the wait ends. */
  readonly onPending?: ((descriptions: readonly string[]) => void) | undefined;
  /** Called before test data is written to the cluster, and when it is removed or left behind. Each event has the statement that removes the data. */
  readonly onTestData?: ((event: TestDataEvent) => void) | undefined;
  /** Stops the run at the first certain finding that fails it. A shard ignores this option, because it reports no findings of its own. */
  readonly first?: boolean | undefined;
  /**
   * Ends the run after the stage `verify`, unless a failure needs the stages `audit` and `watch` to find its cause. If it goes on, `onJudged` is
   * called again for the first stage. A run with `shard` or `vantage` ignores this option, because merged records need equal plans.
   */
  readonly quick?: boolean | undefined;
  /** The time that is written to the record, and that decides whether a waiver has expired. The default is the current time. */
  readonly now?: Date | undefined;
}

export interface RunChecksResult extends Assessment {
  readonly recordPath?: string | undefined;
}

/** The cluster to test, and the checks to run against it. */
export interface Subject {
  readonly cluster: Cluster;
  readonly checks: readonly Check[];
}

/** Loads the cluster and its checks, and applies the caller's permissions and proxy to the cluster. */
export async function subjectOf(options: RunChecksOptions): Promise<Subject> {
  const { cluster, allow, proxy, env = process.env, onWarning } = options;
  const checks = options.checks?.map(toCurrentCheck);
  const applyOptions = (declared: Cluster): Cluster => withPermissions(withProxy(declared, proxy, env), allow);
  if (typeof cluster === 'object') return { cluster: applyOptions(cluster), checks: checks ?? allChecks };
  const file = await findClusterFile({ option: cluster, env, cwd: process.cwd() });
  // `require` in the cluster file lists check ids. Without all available checks the ids cannot be validated here, so the result reports unknown ids.
  const availableChecks = checks === undefined ? await loadBuiltInAndOwnChecks(file) : undefined;
  const knownCheckIds = availableChecks?.map(({ id }) => id);
  const loaded = await loadCluster(file, { ...env }, knownCheckIds, (problem) => onWarning?.(formatProblem(problem, file)));
  if (onWarning !== undefined) await warnOfUnnamedSpecs(file, onWarning);
  const hasCustomSpecsCheck = availableChecks?.some((check) => check.id === SPECS_CHECK && !allChecks.includes(check)) === true;
  if (loaded.specs !== undefined && hasCustomSpecsCheck)
    throw new OwnCheckError(
      file,
      `the id ${SPECS_CHECK} of your own check is needed for the specs that this file names`,
      'give the check another id',
    );
  const withFilePath = cluster === undefined ? loaded : { ...loaded, file: cluster };
  return { cluster: applyOptions(withFilePath), checks: checks ?? availableChecks ?? allChecks };
}

export const withPermissions = (cluster: Cluster, allow: readonly Allowance[] = []): Cluster => ({
  ...cluster,
  allow: [...new Set([...cluster.allow, ...allow])],
});

/** Returns the filters that narrow the run, or undefined for a full run. The record stores them, because they decide which results are required. */
export function selectionOf(options: RunChecksOptions): Selection | undefined {
  const { cluster, checks, skipped = [], nodes, routes, identities } = options;
  const loaded = typeof cluster === 'object' ? cluster : undefined;
  const selectedSpecNames = selectedSpecs(loaded?.specs, options);
  const hasAllChecks = checks === undefined || (skipped.length === 0 && allChecks.every((builtIn) => checks.includes(builtIn)));
  const passedCheckIds = hasAllChecks ? undefined : checks.map(({ id }) => id);
  const selectedCheckIds = selectedSpecNames === undefined ? passedCheckIds : checksOfSpecs(loaded, selectedSpecNames);
  const filters = omitUndefined({ check: selectedCheckIds, node: nodes, route: routes, identity: identities, spec: selectedSpecNames });
  return Object.keys(filters).length === 0 ? undefined : filters;
}

function recordOf(events: readonly RunEvent[], path: string | undefined): RunRecord {
  const eventsOfType = <T extends RunEvent['type']>(type: T) =>
    events.filter((event): event is Extract<RunEvent, { type: T }> => event.type === type);
  const [started] = eventsOfType('run-started');
  if (started === undefined)
    throw new Error('Failed to run the checks: the run did not start. Please report this with the output of --debug.');
  const [decided] = eventsOfType('contract-decided');
  const planned = eventsOfType('planned').at(-1);
  const repeated = eventsOfType('repeated');
  const [ended] = eventsOfType('run-ended');
  return {
    started,
    observations: eventsOfType('observed').map(({ observation }) => observation),
    ...omitUndefined({ path, decided, planned }),
    ...(repeated.length === 0 ? {} : { repeated }),
    ...omitUndefined({ ended }),
  };
}

type RunModule = typeof import('./probe-and-judge.js');

/** By default a shard repeats no test cases, because choosing them needs the failures of the entire run. */
const shouldRepeat = ({ disambiguate, shard }: RunChecksOptions): boolean => disambiguate ?? shard === undefined;

/**
 * The cluster file's `require` list may hold ids that match no check. This adds those ids to the start event. It needs the option `skipped`, because
 * the full list of checks is unknown without that option.
 */
function withUnknownChecks(event: RunEvent, { skipped }: RunChecksOptions): RunEvent {
  if (event.type !== 'run-started' || skipped === undefined) return event;
  const availableIds = [...event.checks.map(({ id }) => id), ...skipped];
  const unknownChecks = (event.cluster.require ?? []).filter((id) => !availableIds.includes(id));
  return unknownChecks.length === 0 ? event : { ...event, unknownChecks };
}

const withCompared = (event: RunEvent, { compared }: RunChecksOptions): RunEvent =>
  event.type === 'run-started' && compared !== undefined ? { ...event, compared } : event;

const withCertainFindings = (event: RunEvent, certain: readonly string[] | undefined): RunEvent =>
  event.type === 'run-ended' && certain !== undefined ? { ...event, certain } : event;

async function recordRun(
  { cluster, checks }: Subject,
  options: RunChecksOptions,
  { run, createRepeatChooser, EarlyFindings, createStopRule }: RunModule,
): Promise<RunRecord> {
  const events: RunEvent[] = [];
  using limit = timeLimit(options.timeoutMs);
  using recordFile = new BestEffortRecord(options);
  const selection = selectionOf({ ...options, cluster });
  const wantsEarlyFindings = options.shard === undefined && (options.first === true || options.onFinding !== undefined);
  const earlyFindings = wantsEarlyFindings ? new EarlyFindings(checks, options) : undefined;
  const permissionsForRepeats = options.disambiguate ? cluster.allow : [];
  const isQuick = options.quick === true && options.shard === undefined && options.vantage === undefined;
  const runOptions = {
    isSettled: isQuick ? createStopRule(checks, { ...options, now: options.now ?? new Date() }) : undefined,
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
    onPending: options.onPending,
    onTestData: options.onTestData,
    failedProviders: options.failedProviders,
    interim: earlyFindings,
    ...(shouldRepeat(options) ? { chooseRepeats: createRepeatChooser(checks, permissionsForRepeats) } : {}),
    signal: options.signal === undefined ? limit.signal : AbortSignal.any([options.signal, limit.signal]),
  };
  for await (const rawEvent of run(cluster, checks, runOptions)) {
    const annotated = withUnknownChecks(withCompared(rawEvent, options), options);
    const event = withCertainFindings(annotated, earlyFindings?.endedWith);
    recordFile.write(event);
    events.push(event);
    options.onEvent?.(event);
  }
  return recordOf(events, recordFile.path);
}

/**
 * Probes a cluster, evaluates the responses and diagnoses the failures. This is the library equivalent of `aisbf-check diagnose`.
 * @throws {ClusterFileError} if the cluster file is missing or invalid
 * @throws {ProxyOptionError} if `proxy` is invalid
 * @throws {OwnCheckError} if a custom check cannot be loaded or is invalid
 */
export async function runChecks(options: RunChecksOptions = {}): Promise<RunChecksResult> {
  const clusterAndChecks = await subjectOf(options);
  // The probing code is large, and a dry run does not need it, so it is loaded lazily. Loading takes 0.1 s, and must end before any request is timed.
  const runModule = await import('./probe-and-judge.js');
  const results = new Map<CaseId, TestResult>();
  const onJudged = (testCase: TestCase, result: TestResult): void => {
    results.set(caseId(testCase), result);
    options.onJudged?.(testCase, result);
  };
  const record = await recordRun(clusterAndChecks, { ...options, onJudged }, runModule);
  const { now = new Date(), failOn, baseline } = options;
  const knownResults = reusableResults(record, clusterAndChecks.checks, results);
  const assessment = runModule.assessWith(
    record,
    clusterAndChecks.checks,
    { now, recordPath: record.path, failOn, baseline },
    knownResults,
  );
  return { ...assessment, recordPath: record.path };
}
