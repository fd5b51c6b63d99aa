import { partition } from 'es-toolkit';
import type { Cluster } from '../cluster-file/cluster.js';
import { DEFAULT_TIMEOUTS_MS } from '../cluster-file/timeouts.js';
import type { StageOf } from '../engine/check.js';
import type { CaseId } from '../model/case-id.js';
import type { TestResult } from '../model/test-result.js';
import { isExpensive } from '../patterns/standstills.js';
import type { Planned, RunRecord } from '../record/events.js';
import { isInQuickRun } from './plan.js';
import type { PlannedCase } from './scheduler/collect-probes.js';
import { BALANCER_TESTS } from './spot-check.js';
import { longestQueueMs } from './targets/extended-timeouts.js';
import { doAllNodesHang } from './targets/hanging-chats.js';
import type { Ledger, Ledgers } from './targets/ledger.js';

/** What a quick run needs to find the cause of its failures. */
export interface Doubt {
  /** Tests of the later stages, as `CHECK` or `CHECK/PART`. */
  readonly tests: readonly string[];
  /** Whether each route needs chats of its own, beside those of its specs. */
  readonly needsControls: boolean;
}

export type FindDoubt = (soFar: RunRecord, results: ReadonlyMap<CaseId, TestResult>) => Doubt | undefined;

/** A read that outlasted its time-out and then succeeded fails no test case. Only watching tells whether its node was merely busy. */
export function doubtAboutStandstill(ledgers: Ledgers): Doubt | undefined {
  const stoodStill = (node: Ledger): boolean => {
    const minMs = Math.max(DEFAULT_TIMEOUTS_MS.headersTimeoutMs, longestQueueMs(ledgers, node));
    return node.failedOrSlow.some(({ request, status, waitedMs }) => status !== undefined && !isExpensive(request) && waitedMs > minMs);
  };
  return ledgers.nodes.some(stoodStill) ? { tests: ['node-health/steady'], needsControls: false } : undefined;
}

const STORE_TESTS = ['redis-health', 'database-state/speed'];

/** Nodes that all hang on a chat would keep every further request waiting. Only the stores can still tell why. */
export const narrowedIfChatsHang = (ledgers: Ledgers, doubt: Doubt | undefined): Doubt | undefined =>
  doubt && doAllNodesHang(ledgers) ? { tests: STORE_TESTS, needsControls: false } : doubt;

interface QuickPlan {
  readonly cases: readonly PlannedCase[];
  readonly leftOut: readonly PlannedCase[];
  readonly sharesChats: boolean;
}

export const recordedPartsOf = ({ cases, leftOut, sharesChats }: QuickPlan): Pick<Planned, 'cells' | 'leftOut' | 'sharesChats'> => ({
  cells: cases.map(({ test }) => test),
  ...(leftOut.length > 0 && { leftOut: leftOut.map(({ test }) => test) }),
  sharesChats,
});

interface QuickRunner {
  readonly stageOf: StageOf;
  /** Returns false if the run has ended early. */
  send(plan: QuickPlan): Promise<boolean>;
  findDoubt(): Doubt | undefined;
  isBalancerFine(leftOut: readonly PlannedCase[]): Promise<boolean>;
}

/** Runs the first stage, and then what each doubt calls for. Returns whether there was a doubt. */
export async function runQuickly(cluster: Cluster, all: readonly PlannedCase[], runner: QuickRunner): Promise<boolean> {
  const addedTests = new Set<string>();
  let sharesChats = true;
  let hadDoubt = false;
  const currentPlan = (): QuickPlan => {
    const [cases, leftOut] = partition(
      all,
      ({ test }) =>
        isInQuickRun(cluster, test, runner.stageOf) || addedTests.has(test.check) || addedTests.has(`${test.check}/${test.part}`),
    );
    return { cases, leftOut, sharesChats };
  };
  const hasGrown = (sent: QuickPlan, doubt: Doubt | undefined): boolean => {
    if (doubt === undefined) return false;
    hadDoubt = true;
    for (const test of doubt.tests) addedTests.add(test);
    if (doubt.needsControls) sharesChats = false;
    return sharesChats !== sent.sharesChats || currentPlan().cases.length > sent.cases.length;
  };
  for (let plan = currentPlan(); await runner.send(plan); plan = currentPlan()) {
    if (hasGrown(plan, runner.findDoubt())) continue;
    if (await runner.isBalancerFine(plan.leftOut)) break;
    if (!hasGrown(plan, { tests: BALANCER_TESTS, needsControls: false })) break;
  }
  return hadDoubt;
}
