import type { Cluster } from '../cluster-file/cluster.js';
import type { CaseId } from '../model/case-id.js';
import type { ComparedClusters } from '../model/configuration-snapshot.js';
import type { Observation } from '../model/observation.js';
import type { ObserverHealth } from '../model/observer-health.js';
import type { TestCase } from '../model/test-case.js';
import type { TestResult } from '../model/test-result.js';

/** Version of the record's form. */
export const RECORD_VERSION = 1;

export interface RunStarted {
  readonly type: 'run-started';
  readonly record: typeof RECORD_VERSION;
  readonly tool: string;
  readonly at: string;
  readonly seed: string;
  readonly cluster: Cluster;
  readonly checks: readonly { readonly id: string; readonly version: number }[];
  /** What the command line narrowed the run to; absent: everything. */
  readonly selection?: Readonly<Record<string, readonly string[]>>;
  /** Present where the test cases of the run are shared out over several machines: which part this is. */
  readonly shard?: Shard;
  /** The place that it was probed from, where the cluster is probed from several. */
  readonly vantage?: string;
  /** Name of the record whose failed test cases it repeats. */
  readonly replayOf?: string;
  /** Ids under `require` that no check has. From `checks` alone, a narrowed run cannot tell them from those that it skips. */
  readonly unknownChecks?: readonly string[];
  /** The configuration of both clusters, if the run is a `gate --against`. */
  readonly compared?: ComparedClusters;
}

/** One of the parts that a run was divided into. */
export interface Shard {
  /** From 1. */
  readonly index: number;
  readonly of: number;
  /** What all parts of the run were given as their seed. Each has one of its own, so that none meets the prompts and rows of another. */
  readonly run: string;
}

/** Which contract the run judges by, and what made it so. */
export interface ContractDecided {
  readonly type: 'contract-decided';
  readonly contract: string;
  readonly release: string;
  readonly quirks: readonly string[];
  readonly why: string;
}

export interface Planned {
  readonly type: 'planned';
  readonly cells: readonly TestCase[];
  readonly notApplicable: readonly { readonly check: string; readonly why: string }[];
  readonly worstCase: { readonly requests: number; readonly completions: number };
  /** Of a shard: the places of its test cases in the plan of the whole run, and how many that has. */
  readonly share?: { readonly places: readonly number[]; readonly of: number };
  /**
   * Present where the budget is too small for every identity on every node, so that each route is called by only one of its identities on each: so
   * many completions would be enough for all.
   */
  readonly completionsForAll?: number;
}

/** Test cases that were judged once more, with requests of their own, since what failed left several explanations. */
export interface Repeated {
  readonly type: 'repeated';
  /** Which time it is: 2 for the first repeat. Their requests carry it in their keys. */
  readonly nth: number;
  readonly cells: readonly CaseId[];
}

/** In an export: the result of a test case that cannot be judged from what the export holds of the responses. */
export interface Judged {
  readonly type: 'judged';
  readonly cell: CaseId;
  readonly verdict: TestResult;
}

export interface Observed {
  readonly type: 'observed';
  readonly observation: Observation;
}

/** What a run took. Tokens are those that answers told of, and what was reserved where none was told; cost where a price is declared. */
export interface Spent {
  readonly requests: number;
  readonly completions: number;
  readonly tokens?: number;
  readonly cost?: number;
}

export interface RunEnded {
  readonly type: 'run-ended';
  readonly at: string;
  readonly durationMs: number;
  readonly spent: Spent;
  /** How this machine was doing; absent in records of earlier versions. */
  readonly observer?: ObserverHealth;
  readonly interrupted?: string;
  /** Of a run that ended at its first finding: fingerprints of the findings that were certain by then. */
  readonly certain?: readonly string[];
  /** What went wrong within this program or its checks while the run went on, in words. */
  readonly problems?: readonly string[];
}

export type RunEvent = RunStarted | ContractDecided | Planned | Observed | Repeated | Judged | RunEnded;

/** A whole record, read back. `ended` is absent where the run was killed. */
export interface RunRecord {
  readonly path?: string;
  readonly started: RunStarted;
  readonly decided?: ContractDecided;
  readonly planned?: Planned;
  readonly observations: readonly Observation[];
  /** Absent: nothing was repeated. */
  readonly repeated?: readonly Repeated[];
  /** Of an export; absent: every test case is judged from the responses. */
  readonly judged?: readonly Judged[];
  readonly ended?: RunEnded;
  /** What it was merged from; absent: it is of one run. */
  readonly merged?: MergedFrom;
}

/** The records that a merged one is made of. Each is judged by its own responses. */
export interface MergedFrom {
  readonly by: 'shard' | 'vantage';
  readonly parts: readonly RunRecord[];
}
