import {
  dataNumber,
  dataObject,
  dataString,
  hasCode,
  isFailedCase as hasFailed,
  isConclusive,
  numberAtKey,
  type ResultCode,
  servingNodeOf,
  unique,
} from '../../../judge/result-queries.js';
import type { JudgedCase } from '../../../judge/run-view.js';
import type { Json } from '../../../model/test-result.js';
import { isProviderCode } from '../../facts/controls.js';
import { countedFactors, levelsOf } from '../../facts/factors.js';
import type { StoresOf } from '../../facts/needed-stores.js';
import { possibleServingProviders, selfIdentifyingProviders } from '../../facts/served-provider.js';
import type { LevelExposure, Observation } from '../observation.js';

// Converts test results into observations, the input of the statistical search for causes. An observation says that `failed` out of `of`
// requests failed, and which components those requests passed through (`met`). A component has a kind (`factor`, such as node) and a name
// (`level`, such as aisbf-2). `dataNumber`, `dataObject` and `dataString` read a named field from the data of a test result.

/** The factors by which test cases are compared: the components on their path, and the check, because a cause may affect only one check. */
export type ComparedFactor = (typeof countedFactors)[number] | 'store' | 'check';

interface Counts {
  readonly failed: number;
  readonly of: number;
}

/** Reads request counts from result data. Checks report their failures under either `failed` or `lost`. */
const countsIn = (entry: Json): Counts => ({
  failed: Math.max(numberAtKey(entry, 'failed'), numberAtKey(entry, 'lost')),
  of: numberAtKey(entry, 'of'),
});

/** The context that is needed to find the components on the path of a test case. */
interface Paths {
  readonly storesOf: StoresOf;
  /** The providers that identify themselves in all their completions. */
  readonly selfIdentifying: ReadonlySet<string>;
}

/** Returns the nodes that a test case involves. A read from the shared cache also involves the node that wrote the entry. */
function involvedNodes(testCase: JudgedCase, node: string | undefined): readonly string[] {
  const writer = dataString(testCase, 'writer');
  return node !== undefined ? [node] : unique([...levelsOf(testCase, 'node'), ...(writer === undefined ? [] : [writer])]);
}

function involvedLevels(
  testCase: JudgedCase,
  factor: (typeof countedFactors)[number],
  node: string | undefined,
  { selfIdentifying }: Paths,
): readonly string[] {
  if (factor === 'node') return involvedNodes(testCase, node);
  return factor === 'provider' ? possibleServingProviders(testCase, selfIdentifying) : unique(levelsOf(testCase, factor));
}

/** Returns the components that a test case passed through. If several of one kind are possible, each gets an equal probability (`share`). */
function exposuresOf(testCase: JudgedCase, node: string | undefined, paths: Paths): readonly LevelExposure<ComparedFactor>[] {
  const levels = countedFactors.flatMap((factor) => {
    const factorLevels = involvedLevels(testCase, factor, node, paths);
    return factorLevels.map((level) => ({ factor, level, share: 1 / factorLevels.length }));
  });
  const { check, part = '' } = testCase.cell;
  // The stores (MySQL, Redis) that the check itself needs, and the stores in which the node looks up the token.
  const { byCheck: checkStores, byToken: tokenStores } = paths.storesOf(testCase);
  return [
    ...levels,
    ...unique([...checkStores, ...tokenStores]).map((level) => ({ factor: 'store' as const, level })),
    { factor: 'check', level: check },
    // A check may have several parts, and a cause may affect only one of them.
    { factor: 'check', level: `${check}/${part}` },
  ];
}

/** True if the request went through a balancer that does not name the node it chose. */
const hasUnknownNode = (testCase: JudgedCase): boolean => testCase.cell.entry === 'balancer' && servingNodeOf(testCase) === undefined;

/** A single request can fail with these result codes by chance. */
const CHANCE_CODES: readonly ResultCode[] = [
  'no-answer',
  'garbage', // A malformed response.
  'unexpected-status',
  'unexpected-content',
  'refused',
  'rate-limited',
  'query-failed',
  'store-unreachable',
];

/** A node reports these codes only after several attempts at a provider (docs/internals/aisbf/rotations.md, Attempts; docs/internals/aisbf/http.md). */
const RETRIED_CODES: readonly ResultCode[] = ['upstream-failed', 'in-cooldown'];

/** True if the failure may be random. Any other result code is reported only after several consistent responses. */
export const mayBeChance = (testCase: JudgedCase): boolean =>
  !hasCode(testCase, ...RETRIED_CODES) && (isProviderCode(testCase.verdict.code) || hasCode(testCase, ...CHANCE_CODES));

/** A failure that cannot be random counts as this many failed requests. */
const CERTAIN_FAILURE_WEIGHT = 3;

/**
 * Converts a test case to observations. It uses the request counts of the result if there are any, per node if possible.
 *
 * @param unknown `['node']` if any node may have served the requests, otherwise empty
 */
function toObservations(testCase: JudgedCase, unknown: readonly 'node'[], paths: Paths): readonly Observation<ComparedFactor>[] {
  // Counts are ignored if they contradict the result. For example, a test case that passed may have counted expected rejections.
  const matchesResult = (counts: readonly Counts[]): boolean => {
    const hasRequests = counts.some(({ of }) => of > 0);
    const hasFailures = counts.some(({ failed }) => failed > 0);
    return hasRequests && hasFailures === isFailure(testCase);
  };
  const byNode = Object.entries(dataObject(testCase, 'byNode')).map(([node, counts]) => ({
    met: exposuresOf(testCase, node, paths),
    ...countsIn(counts),
  }));
  if (matchesResult(byNode)) return byNode;
  const reported = { failed: Math.max(dataNumber(testCase, 'failed'), dataNumber(testCase, 'lost')), of: dataNumber(testCase, 'of') };
  const weight = isFailure(testCase) && !mayBeChance(testCase) ? CERTAIN_FAILURE_WEIGHT : 1;
  const { failed, of } = testCase.attempts ?? { failed: isFailure(testCase) ? 1 : 0, of: 1 };
  const counts = matchesResult([reported]) ? reported : { failed: failed * weight, of: of * weight };
  return [{ met: exposuresOf(testCase, undefined, paths), unknown, ...counts }];
}

/** A test case that is inconclusive with one of these codes counts as a failure of the store. */
const STORE_CODES: readonly ResultCode[] = ['store-unreachable', 'store-access', 'query-failed'];

const isStoreFailure = (testCase: JudgedCase): boolean => testCase.verdict.status === 'unknown' && hasCode(testCase, ...STORE_CODES);

/** True if the node has put the provider in cooldown, which means that the provider failed there earlier. */
export const isBlockedByCooldown = (testCase: JudgedCase): boolean =>
  testCase.verdict.status === 'unknown' && hasCode(testCase, 'in-cooldown');

/** True if the request was skipped because all earlier requests to its target were slow. This request would have been slow too. */
const isSkippedAsSlow = (testCase: JudgedCase): boolean => dataString(testCase, 'because') === 'known-slow';

const impliesFailure = (testCase: JudgedCase): boolean =>
  isStoreFailure(testCase) || isBlockedByCooldown(testCase) || isSkippedAsSlow(testCase);

/** True if the test case failed or implies a failure, so that the search must find a cause for it. */
export const isFailure = (testCase: JudgedCase): boolean => hasFailed(testCase) || impliesFailure(testCase);

/** True if the test case is evidence for or against a component. */
export const isInformativeCase = (testCase: JudgedCase): boolean => isConclusive(testCase) || impliesFailure(testCase);

/** Converts test cases to the input of the statistical engine: failure counts by factor level, each paired with its test case. */
export function observationsOf(
  cases: readonly JudgedCase[],
  storesOf: StoresOf,
): readonly { readonly cell: JudgedCase; readonly observation: Observation<ComparedFactor> }[] {
  // If no request through the balancer failed, the balancer may be avoiding a broken node. Its requests then count for no node.
  const hasFailureOnUnknownNode = cases.some((testCase) => isFailure(testCase) && hasUnknownNode(testCase));
  const paths = { storesOf, selfIdentifying: selfIdentifyingProviders(cases) };
  return cases.flatMap((testCase) => {
    const unknownFactors: readonly 'node'[] = hasFailureOnUnknownNode && hasUnknownNode(testCase) ? ['node'] : [];
    return toObservations(testCase, unknownFactors, paths).map((observation) => ({ cell: testCase, observation }));
  });
}
