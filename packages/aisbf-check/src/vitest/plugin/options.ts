import { durationMs } from '../../model/duration.js';
import type { RunChecksOptions } from '../../run/run-checks.js';
import type { BuiltInCheckName } from '../check-names.js';
import { type OptionRule, RUN_OPTION_RULES, TEXT } from '../validate-options.js';

/**
 * The options of `aisbfCheck`, the Vitest plugin that runs specs. Paths are relative to the root of the Vitest project. `Own` is the union
 * of the ids of your custom checks.
 */
export interface AisbfCheckOptions<Own extends string = never>
  extends Pick<RunChecksOptions, 'allow' | 'proxy' | 'record' | 'failOn' | 'timeoutMs'> {
  /** The path of the cluster file. The default is `$AISBF_CHECK_CLUSTER`, or else `aisbf-check.yaml`. */
  readonly cluster?: string | undefined;
  /**
   * Checks that run in addition to the specs, so that the diagnosis can name the cause of more failures. Each is a test of the cluster file.
   * The default is the checks under `require` in that file.
   */
  readonly checks?: 'all' | readonly (BuiltInCheckName | NoInfer<Own>)[] | undefined;
  /** Runs only the stage `verify` of `checks`, unless a failure needs the later stages. With it, the default of `checks` is `all`. */
  readonly quick?: boolean | undefined;
  /** The path of an earlier run record, or `last-green` for the latest run that passed. Findings that the earlier run also had fail no test. */
  readonly baseline?: string | undefined;
  /** How long to wait for a rollout before the run, such as `5m`: until all nodes are there, respond and run one version. */
  readonly wait?: string | undefined;
}

export const PLUGIN_OPTION_RULES: Readonly<Record<keyof AisbfCheckOptions, OptionRule>> = {
  ...RUN_OPTION_RULES,
  cluster: TEXT,
  checks: { accepts: (value) => value === 'all' || Array.isArray(value), expected: "'all' or a list of names" },
  baseline: TEXT,
  wait: { accepts: (value) => typeof value === 'string' && durationMs(value) > 0, expected: "a duration such as '90s' or '5m'" },
};
