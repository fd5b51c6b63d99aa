import type { RunChecksOptions } from '../run-checks.js';
import type { BuiltInCheckName } from './check-names.js';

/** What a re-run in watch mode does. */
export type OnRerun = 'reuse' | 'probe';

/** The options of `clusterTests` that can be passed on to `runChecks`. */
export interface ClusterTestsOptions extends RunChecksOptions {
  /**
   * In watch mode only: `reuse` (the default) judges the record of the session's first run again, so that saving a file sends nothing to
   * the cluster; `probe` probes on every re-run. Default: `$AISBF_CHECK_WATCH`.
   */
  readonly onRerun?: OnRerun | undefined;
}

/** A check as an object, of this version or an earlier one. */
export type CheckObject = NonNullable<RunChecksOptions['checks']>[number];

/** All options of `clusterTests`. `Own` names the checks in the folder `checks`. */
export interface SuiteOptions<Own extends string = never> extends Omit<ClusterTestsOptions, 'checks'> {
  /** The checks to define tests for, by name or as objects. Default: all. */
  readonly checks?: readonly (BuiltInCheckName | NoInfer<Own> | CheckObject)[] | undefined;
  /** `sentence`: `chat-default as admin on aisbf-3`. Default `id`: `route-matrix/aisbf-3/admin/chat-default/direct/-`. */
  readonly names?: 'id' | 'sentence' | undefined;
  /**
   * `shared`: all files of the suite share one run of all checks, and filters select tests. `own`: this call probes by itself, and only what its
   * filters select. Default: `shared`, unless the call has callbacks or a signal, or filters without `names` or a check by name.
   */
  readonly run?: 'shared' | 'own' | undefined;
}

const VARIABLE = 'AISBF_CHECK_WATCH';

/** @throws where the variable holds something else */
export function onRerunOf({ onRerun }: Pick<ClusterTestsOptions, 'onRerun'>, env: Readonly<Record<string, string | undefined>>): OnRerun {
  const said = onRerun ?? env[VARIABLE] ?? 'reuse';
  if (said === 'reuse' || said === 'probe') return said;
  throw new Error(`Failed to run the checks: ${VARIABLE} is '${said}'. Please set it to reuse or probe, or unset it.`);
}

/** Suites in JavaScript have no compiler, and a typo in `run` would change what is sent. @throws for an unknown value */
export function validateChoices(options: SuiteOptions<string>): void {
  for (const [key, ...choices] of [
    ['names', 'id', 'sentence'],
    ['run', 'shared', 'own'],
  ] as const) {
    const value = options[key];
    if (value !== undefined && !choices.some((choice) => choice === value))
      throw new Error(`Failed to define the tests: ${key} is '${value}'. Please set it to ${choices.join(' or ')}.`);
  }
}

/** Whether the call joins the suite's run. */
export function sharesRun(options: SuiteOptions<string>): boolean {
  const { run, names, checks, nodes, routes, identities, signal, onEvent, onJudged, onRecordLost, onTestData } = options;
  if (run !== undefined) return run === 'shared';
  // These belong to a run that happens in this process.
  if ((signal ?? onEvent ?? onJudged ?? onRecordLost ?? onTestData) !== undefined) return false;
  if (names !== undefined || checks?.some((check) => typeof check === 'string') === true) return true;
  // A suite written for an earlier version relies on its filters to keep completions away from the rest of the cluster.
  return (checks ?? nodes ?? routes ?? identities) === undefined;
}
