import type { Budget } from '../cluster-file/cluster.js';
import type { CaseId } from '../model/case-id.js';
import type { Allowance } from '../model/effect.js';
import type { ProxyDocument } from './proxy-text.js';

/** What `--plan --json` prints: upper bounds and an estimate, before anything is asked. */
export interface PlanDocument {
  readonly version: 1;
  readonly cluster: string;
  readonly contract: string;
  /** True where the contract, or its release, is found by asking, so that the run may come to another plan. */
  readonly assumed: boolean;
  readonly allow: readonly Allowance[];
  readonly cells: readonly {
    readonly id: CaseId;
    readonly check: string;
    /** The name of the spec that the test case belongs to. */
    readonly spec?: string;
    readonly requests: number;
    readonly completions: number;
    /** Its share of the estimate. A request that several test cases share is counted for the first. */
    readonly usual: { readonly requests: number; readonly completions: number };
  }[];
  readonly notApplicable: readonly { readonly check: string; readonly why: string }[];
  readonly worstCase: { readonly requests: number; readonly completions: number; readonly tokens: number; readonly cost?: number };
  /** An estimate of what the run sends to nodes and balancer if the cluster is healthy and no budget ends it. */
  readonly usual: { readonly requests: number; readonly completions: number };
  /** More requests at most, where a failure has several explanations. */
  readonly repeats: { readonly requests: number };
  readonly budget: Budget | null;
  /** The budget is too small for every identity on every node: so many completions would be enough. Left out: it is not. */
  readonly completionsForAll?: number;
  /** Through which proxy each place would be asked; left out where none is declared. */
  readonly proxy?: ProxyDocument;
  /** Routes of which no declared identity may read the members: one request on one node goes first. */
  readonly sentinelFirst: {
    readonly routes: readonly string[] /** Whether a failed member shows although the answer is 200. */;
    readonly failoverShows: boolean;
  };
  /** Checks that could not be planned. */
  readonly problems: readonly string[];
}
