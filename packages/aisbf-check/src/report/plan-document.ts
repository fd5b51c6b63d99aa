import type { Budget } from '../cluster-file/cluster.js';
import type { CaseId } from '../model/case-id.js';
import type { Allowance } from '../model/effect.js';
import type { ProxyDocument } from './proxy-text.js';

/** The dry run that `--plan --json` prints: upper bounds and an estimate of what a run would send. */
export interface PlanDocument {
  readonly version: 1;
  readonly cluster: string;
  readonly contract: string;
  /** True if the contract or the release is only detected when the run starts, so that the real plan may differ. */
  readonly assumed: boolean;
  readonly allow: readonly Allowance[];
  readonly cells: readonly {
    readonly id: CaseId;
    readonly check: string;
    readonly spec?: string;
    /** Present if a quick run leaves this test case out, unless a failure calls for it. */
    readonly onlyAfterFailure?: true;
    readonly requests: number;
    readonly completions: number;
    /** This test case's share of the top-level `usual` estimate. If several test cases share a request, only the first one counts it. */
    readonly usual: { readonly requests: number; readonly completions: number };
    /** Its share of the top-level `fewest` estimate. */
    readonly fewest: { readonly requests: number; readonly completions: number };
  }[];
  readonly notApplicable: readonly { readonly check: string; readonly why: string }[];
  readonly worstCase: { readonly requests: number; readonly completions: number; readonly tokens: number; readonly cost?: number };
  /** An estimate of what the run sends to nodes and balancer if the cluster is healthy and no budget ends it. */
  readonly usual: { readonly requests: number; readonly completions: number };
  /** The same estimate if each rotation has one preferred member and a spare. `usual` assumes that three members take turns. */
  readonly fewest: { readonly requests: number; readonly completions: number };
  /** What the chats are for: `completions` is their number in `usual`, and `fewest` their number in `fewest`. */
  readonly purposes: readonly { readonly purpose: string; readonly completions: number; readonly fewest: number }[];
  /** The waits that `limits.chatsPerMinute` causes in the estimates `usual` and `fewest`, if one provider serves every route. A lab has none. */
  readonly pace?: { readonly chatsPerMinute: number; readonly usualWaitMinutes: number; readonly fewestWaitMinutes: number };
  /** If a failure has several explanations, the run repeats requests to find the cause. This is the upper bound of those requests. */
  readonly repeats: { readonly requests: number };
  /** The name of the test of the command after `--`. Its estimates count one chat of that command. */
  readonly command?: string;
  readonly budget: Budget | null;
  /** The limit that chats without their own get. Without it, the tokens and the cost of `worstCase` are estimates. */
  readonly maxAnswerTokens?: number;
  /** The number of completions needed to test every identity on every node. It is present only if the budget is smaller. */
  readonly completionsForAll?: number;
  /** The HTTP proxy that would be used for each target. It is absent if no proxy is declared. */
  readonly proxy?: ProxyDocument;
  /**
   * Routes whose providers are unknown, because no token in the cluster file has the right to list providers. Repeated failures would disable a
   * provider, so the run first sends one trial request (the sentinel) to one node.
   */
  readonly sentinelFirst: {
    readonly routes: readonly string[];
    /** Whether the run can detect that a provider failed, even if the route fell back to another provider and returned 200. */
    readonly failoverShows: boolean;
  };
  readonly problems: readonly string[];
}
