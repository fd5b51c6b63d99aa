import type { RunChecksOptions } from '../run/run-checks.js';
import type { BuiltInCheckName } from './check-names.js';
import { ANY, LIST, type OptionRule, oneOf, RUN_OPTION_RULES } from './validate-options.js';

/** What a re-run in watch mode does: reuse the responses of the first run, or probe the cluster again. */
export type OnRerun = 'reuse' | 'probe';

/** The options of `clusterTests`, the function with which a Vitest file tests a cluster. These options can be passed on to `runChecks`. */
export interface ClusterTestsOptions extends Omit<RunChecksOptions, 'cwd'> {
  /**
   * Applies only in watch mode. `reuse` evaluates the record of the session's first run again, so that saving a file sends nothing to the
   * cluster. `probe` probes on every re-run. The default is `$AISBF_CHECK_WATCH`, or else `reuse`.
   */
  readonly onRerun?: OnRerun | undefined;
}

/** A check that is passed as an object and not by name. */
export type CheckObject = NonNullable<RunChecksOptions['checks']>[number];

/** All options of `clusterTests`. `Own` is the union of the ids of your custom checks in the `checks` folder. */
export interface SuiteOptions<Own extends string = never> extends Omit<ClusterTestsOptions, 'checks'> {
  /** The checks to define tests for, by name or as objects. The default is all checks. */
  readonly checks?: readonly (BuiltInCheckName | NoInfer<Own> | CheckObject)[] | undefined;
  /** How tests are named. `sentence` gives `chat-default as admin on aisbf-3`. The default `id` gives `route-matrix/aisbf-3/admin/chat-default/direct/-`. */
  readonly names?: 'id' | 'sentence' | undefined;
  /**
   * With `shared`, all test files share one run of all checks. The filters (`checks`, `nodes`, `routes`, `identities`) then only select which tests
   * are defined. With `own`, this call has its own run, which probes only what the filters select.
   *
   * The default is `shared`, with 2 exceptions:
   * - The call has a callback or a signal.
   * - The call has filters, and is written in the older style: it sets no `names`, and passes no check by name.
   */
  readonly run?: 'shared' | 'own' | undefined;
}

const WATCH_VARIABLE = 'AISBF_CHECK_WATCH';

export function onRerunOf({ onRerun }: Pick<ClusterTestsOptions, 'onRerun'>, env: Readonly<Record<string, string | undefined>>): OnRerun {
  const value = onRerun ?? env[WATCH_VARIABLE] ?? 'reuse';
  if (value === 'reuse' || value === 'probe') return value;
  throw new Error(`Failed to run the checks: ${WATCH_VARIABLE} is '${value}'. Please set it to reuse or probe, or unset it.`);
}

export const SUITE_OPTION_RULES: Readonly<Record<keyof SuiteOptions, OptionRule>> = {
  ...RUN_OPTION_RULES,
  names: oneOf('id', 'sentence'),
  run: oneOf('shared', 'own'),
  checks: LIST,
  nodes: LIST,
  routes: LIST,
  identities: LIST,
  specs: LIST,
  tags: LIST,
  skipped: LIST,
  namedChecks: LIST,
  failedProviders: LIST,
  cluster: ANY,
  env: ANY,
  seed: ANY,
  shard: ANY,
  vantage: ANY,
  replayOf: ANY,
  disambiguate: ANY,
  baseline: ANY,
  compared: ANY,
  rollout: ANY,
  signal: ANY,
  first: ANY,
  now: ANY,
  onRerun: ANY,
  onRecordLost: ANY,
  onWarning: ANY,
  onEvent: ANY,
  onJudged: ANY,
  onFinding: ANY,
  onWaiting: ANY,
  onPending: ANY,
  onTestData: ANY,
};

export function sharesRun(options: SuiteOptions<string>): boolean {
  const { run, names, checks, nodes, routes, identities, signal, onEvent, onJudged, onRecordLost, onTestData } = options;
  if (run !== undefined) return run === 'shared';
  // A signal and callbacks work only for a run in this process, but a shared run may happen in another worker.
  const needsThisProcess = (signal ?? onEvent ?? onJudged ?? onRecordLost ?? onTestData) !== undefined;
  if (needsThisProcess) return false;
  const usesNewerOptions = names !== undefined || checks?.some((check) => typeof check === 'string') === true;
  if (usesNewerOptions) return true;
  // Suites in the older style expect their filters to limit which paid requests are sent. Only a run of their own does that.
  const hasFilters = (checks ?? nodes ?? routes ?? identities) !== undefined;
  return !hasFilters;
}
