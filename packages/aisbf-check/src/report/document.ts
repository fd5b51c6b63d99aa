import type { Comparison } from '../changes/against/comparison.js';
import type { Difference } from '../differences/difference.js';
import type { Finding } from '../model/finding.js';
import type { ObserverHealth } from '../model/observer-health.js';
import type { Rollout } from '../model/rollout.js';
import type { StandingCounts } from '../model/standing.js';
import type { Gap } from '../record/gaps.js';
import type { CheckSummary } from './check-summary.js';
import type { Convergence } from './convergence.js';
import type { Coverage } from './coverage-summary.js';
import type { Inconclusive } from './inconclusive.js';
import type { ProxyDocument } from './proxy-text.js';
import type { SpecSummary } from './specs/spec-summary.js';
import type { Timing } from './timing-of.js';

export type { CheckSummary };

/** The result of a run, as `diagnose --json`, `gate --json` and `judge --json` print it. Later versions may add fields, but never change one. */
export interface Document {
  readonly version: 1;
  /** The name of the cluster. */
  readonly cluster: string;
  /** The id of the contract that the nodes were tested against. */
  readonly contract: string;
  /** The overall result. `warn` means that there are findings, but none that fails the run. `unknown` means inconclusive. */
  readonly verdict: 'pass' | 'warn' | 'fail' | 'unknown';
  /** 0 if the run passed, 1 if it failed, and 2 if it was inconclusive. */
  readonly exitCode: 0 | 1 | 2;
  /** The diagnosed problems, most severe first. */
  readonly findings: readonly Finding[];
  /** Which targets gave which response to the requests that bear on a failure. It is absent if there are none, as in a run that passed. */
  readonly differences?: readonly Difference[];
  readonly checks: readonly CheckSummary[];
  /** The results of the specs, in the order of their files. It is absent if the run selected none. */
  readonly specs?: readonly SpecSummary[];
  /** How the cluster differs from the one that `gate --against` names. It is absent without that option. */
  readonly comparison?: Comparison;
  /** How long each change that a check made took to become visible on each node. It is absent if no check made a change. */
  readonly convergence?: readonly Convergence[];
  /** How much of the cluster the run tested. */
  readonly coverage: Coverage;
  /** The required checks that have no result. They are the reason for exit code 2. */
  readonly inconclusive: readonly Inconclusive[];
  /** Observations that are not findings, such as a failed probe that changed no result. It is absent if there are none. */
  readonly remarks?: readonly string[];
  readonly rollout?: Rollout;
  /** What the run consumed. In a merged run, a request that several shards sent counts once. */
  readonly spent: { readonly requests: number; readonly completions: number; readonly tokens?: number; readonly cost?: number };
  /** The path of the run record, or null if none was written. */
  readonly record: string | null;
  /** The load on the machine that sent the probes. It is absent if the record has no such measurements. */
  readonly observer?: ObserverHealth;
  /** A breakdown of the run's duration. It is absent if the result was merged from several runs. */
  readonly timing?: Timing;
  /** The HTTP proxy that was used for each target. It is absent if no proxy is declared. */
  readonly proxy?: ProxyDocument;
  /** Present if this run is shard number `index` out of `of` shards. A single shard reports no root cause. */
  readonly shard?: { readonly index: number; readonly of: number };
  /** The shards that are missing from a merged record. */
  readonly missingShards?: readonly Gap[];
  /** The tests by their standing. Documents of earlier versions lack it. */
  readonly tests?: { readonly all: StandingCounts; readonly declared: StandingCounts; readonly notSent?: number };
  /** Present if the record is incomplete because the run was killed. */
  readonly truncated?: true;
  /** Present if the run was in a lab that made up the routes. */
  readonly madeUpRoutes?: true;
  /** The values of `--config`, if the run was in a lab of the user's files. */
  readonly labConfig?: readonly string[];
  /** The values of `--fault`, if the run was in a lab that was started with faults. */
  readonly labFaults?: readonly string[];
}
