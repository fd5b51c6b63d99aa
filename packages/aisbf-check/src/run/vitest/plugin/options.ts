import type { RunChecksOptions } from '../../run-checks.js';
import type { BuiltInCheckName } from '../check-names.js';

/** The options of `aisbfCheck`. Paths are relative to the root of the Vitest project. `Own` names the checks in the folder `checks`. */
export interface AisbfCheckOptions<Own extends string = never>
  extends Pick<RunChecksOptions, 'allow' | 'proxy' | 'record' | 'failOn' | 'timeoutMs'> {
  /** The cluster file. Default: `$AISBF_CHECK_CLUSTER`, else `aisbf-check.yaml`. */
  readonly cluster?: string | undefined;
  /**
   * Checks that run beside the specs, so that the diagnosis can name the cause of more failures. Their findings become tests. They do not
   * run if a file argument or `-t` selects only some specs. Default: none.
   */
  readonly checks?: 'all' | readonly (BuiltInCheckName | NoInfer<Own>)[] | undefined;
  /** A run record, or `last-green`. Its findings are known, and fail nothing. */
  readonly baseline?: string | undefined;
}
