import type { Comparison } from '../changes/against/comparison.js';
import type { Finding } from '../model/finding.js';
import type { ObserverHealth } from '../model/observer-health.js';
import type { ResultStatus } from '../model/test-result.js';
import type { Gap } from '../record/gaps.js';
import type { Convergence } from './convergence.js';
import type { Coverage } from './coverage-summary.js';
import type { Inconclusive } from './inconclusive.js';
import type { ProxyDocument } from './proxy-text.js';
import type { SpecSummary } from './specs/spec-summary.js';
import type { Timing } from './timing-of.js';

export interface CheckSummary {
  readonly id: string;
  readonly verdict: ResultStatus;
  readonly cells: { readonly pass: number; readonly fail: number; readonly unknown: number; readonly notEvaluated: number };
  readonly reason: string | null;
}

/** What `diagnose --json`, `gate --json` and `judge --json` print. Others rely on it: add, never change. */
export interface Document {
  readonly version: 1;
  readonly cluster: string;
  readonly contract: string;
  readonly verdict: 'pass' | 'warn' | 'fail' | 'unknown';
  readonly exitCode: 0 | 1 | 2;
  readonly findings: readonly Finding[];
  readonly checks: readonly CheckSummary[];
  /** The specs that the run selected, in the order of their files. It is left out if there are none. */
  readonly specs?: readonly SpecSummary[];
  /** How the cluster differs from the one that `gate --against` names. It is absent without that option. */
  readonly comparison?: Comparison;
  /** Of checks that make changes and watch them arrive; left out where none did. */
  readonly convergence?: readonly Convergence[];
  /** How much of the cluster the run looked at. */
  readonly coverage: Coverage;
  /** Required checks without a result: what an exit code of 2 comes from. */
  readonly inconclusive: readonly Inconclusive[];
  /** Observations that are no finding, such as a failed probe that changed no result; left out where there are none. */
  readonly remarks?: readonly string[];
  /** What several shards of a merged run sent counts once. */
  readonly spent: { readonly requests: number; readonly completions: number; readonly tokens?: number; readonly cost?: number };
  readonly record: string | null;
  /** How the machine that sent the probes was doing; left out where the record does not say. */
  readonly observer?: ObserverHealth;
  /** Where the time went; left out of merged runs, whose parts each have their own. */
  readonly timing?: Timing;
  /** Through which proxy each place was asked; left out where none is declared. */
  readonly proxy?: ProxyDocument;
  /** This is one shard of a run: it names no cause. */
  readonly shard?: { readonly index: number; readonly of: number };
  /** Shards that the merged record lacks. */
  readonly missingShards?: readonly Gap[];
  /** The record has no end: the run was killed. */
  readonly truncated?: true;
}
