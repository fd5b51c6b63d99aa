import type { Cluster } from '../../cluster-file/cluster.js';
import type { Contract } from '../../contracts/contract.js';
import type { Effect } from '../../model/effect.js';
import type { Layer, Severity, TestCase } from '../../model/test-case.js';
import type { ResultKind, TestResult } from '../../model/test-result.js';
import type { Judging } from './judging.js';
import type { SoleCallers } from './sole-callers.js';

/** Everything a check may know besides the answers. Pure data: nothing in it touches the world. */
export interface CheckContext {
  readonly cluster: Cluster;
  readonly contract: Contract;
  /** Of this run: unique prompts and row names are derived from it. */
  readonly seed: string;
  /** Left out: every identity calls its routes on every node. */
  readonly soleCallers?: SoleCallers;
  /**
   * Set only while a stored record is judged whose run wrote rows of any declared user, and took no name but `production` for production.
   * The checks then look for the probes that this run sent.
   */
  readonly legacyWrites?: true;
}

/** Upper bound of what a test case can ask for, over all stages. */
export interface Cost {
  readonly requests: number;
  readonly completions: number;
}

/** Some of the requests of a test case. A plan counts all parts with the same `sharedAs` once, because they stand for the same probes. */
export interface CostPart extends Cost {
  readonly sharedAs?: string | undefined;
}

/**
 * A check is a record: its test cases, and the one function that judges them. Pure: what it needs of the cluster it yields as probes.
 */
export interface Check<K extends ResultKind = ResultKind> {
  readonly id: string;
  /** Never set: it tells the compiler what the check's results hold. */
  readonly kind?: K;
  /** A positive statement: 'every node uses the shared database'. */
  readonly title: string;
  readonly layer: Layer;
  readonly severity: Severity;
  /** Raised when the meaning of a result changes; stored in the record. */
  readonly version: number;
  /** Undefined: it applies. A sentence: why it has no subject here (no Redis declared, one node only). */
  notApplicable(ctx: CheckContext): string | undefined;
  /** Sets of effects of which any one lets it reach a pass; `[[]]` where reading is enough. */
  needs(ctx: CheckContext): readonly (readonly Effect[])[];
  cells(ctx: CheckContext): readonly TestCase[];
  /** Judges a test case: `const observation = yield* observe(probe)`. Equal probes of all test cases are sent once. */
  judge(testCase: TestCase, ctx: CheckContext): Judging<TestResult<K>>;
  /** The most that a test case can send. */
  worstCase(testCase: TestCase, ctx: CheckContext): Cost;
  /** The upper bound in parts, for a check whose test cases share some requests. A plan uses it in place of `worstCase`. */
  worstCaseParts?(testCase: TestCase, ctx: CheckContext): readonly CostPart[];
  /** Test cases that give the same name want the same requests: all of them together cost what one of them says. Undefined: it shares with none. */
  sharesCost?(testCase: TestCase): string | undefined;
  /** Another check whose requests it asks, test case by test case: where both run it costs nothing more. */
  readonly asksAs?: string;
  /** Each test case is a chat over one route by one identity, on one node or through the balancer. A small budget leaves some of them out. */
  readonly isChatOfEach?: true;
}

/** Gives a check its type, otherwise the identity. `K` are its own codes and data. */
export const defineCheck = <K extends ResultKind = ResultKind>(check: Check<K>): Check<K> => check;
