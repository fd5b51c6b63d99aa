import { uniq } from 'es-toolkit';
import {
  dataNumber,
  dataObject,
  dataString,
  hasCode,
  isConclusive,
  isFailedCase,
  numberAtKey,
  type ResultCode,
} from '../../../judge/result-queries.js';
import type { JudgedCase } from '../../../judge/run-view.js';
import type { Json } from '../../../model/test-result.js';
import { isProviderCode } from '../../facts/controls.js';
import { countedFactors, levelsOf } from '../../facts/factors.js';
import type { StoresOf } from '../../facts/needed-stores.js';
import { possibleServingProviders, selfIdentifyingProviders } from '../../facts/served-provider.js';
import { isOnUnknownNode } from '../../facts/spec-cases.js';
import type { LevelExposure, Observation } from '../observation.js';

/** The factors by which test cases are compared: the components on their path, and the check, because a cause may affect only one check. */
export type ComparedFactor = (typeof countedFactors)[number] | 'store' | 'check';

interface Counts {
  readonly failed: number;
  readonly of: number;
}

/** Checks report their failures under either `failed` or `lost`. */
const countsIn = (entry: Json): Counts => ({
  failed: Math.max(numberAtKey(entry, 'failed'), numberAtKey(entry, 'lost')),
  of: numberAtKey(entry, 'of'),
});

interface Paths {
  readonly storesOf: StoresOf;
  readonly selfIdentifying: ReadonlySet<string>;
}

/** A read from the shared cache also involves the node that wrote the entry. */
function involvedNodes(testCase: JudgedCase, node: string | undefined): readonly string[] {
  const writer = dataString(testCase, 'writer');
  return node !== undefined ? [node] : uniq([...levelsOf(testCase, 'node'), ...(writer === undefined ? [] : [writer])]);
}

function involvedLevels(
  testCase: JudgedCase,
  factor: (typeof countedFactors)[number],
  node: string | undefined,
  { selfIdentifying }: Paths,
): readonly string[] {
  if (factor === 'node') return involvedNodes(testCase, node);
  return factor === 'provider' ? possibleServingProviders(testCase, selfIdentifying) : uniq(levelsOf(testCase, factor));
}

/** If several components of one kind are possible, each gets an equal share. */
function exposuresOf(judged: JudgedCase, node: string | undefined, paths: Paths): readonly LevelExposure<ComparedFactor>[] {
  const levels = countedFactors.flatMap((factor) => {
    const factorLevels = involvedLevels(judged, factor, node, paths);
    return factorLevels.map((level) => ({ factor, level, share: 1 / factorLevels.length }));
  });
  const { check, part = '' } = judged.test;
  const { byCheck, byToken } = paths.storesOf(judged);
  return [
    ...levels,
    ...uniq([...byCheck, ...byToken]).map((level) => ({ factor: 'store' as const, level })),
    { factor: 'check', level: check },
    // A check may have several parts, and a cause may affect only one of them.
    { factor: 'check', level: `${check}/${part}` },
  ];
}

/** A single request can fail with these result codes by chance. */
const CHANCE_CODES: readonly ResultCode[] = [
  'no-answer',
  'garbage',
  'unexpected-status',
  'unexpected-content',
  'refused',
  'rate-limited',
  'query-failed',
  'store-unreachable',
];

/** A node reports these codes only after several attempts at a provider (docs/internals/aisbf 8, 1.7). */
const RETRIED_CODES: readonly ResultCode[] = ['upstream-failed', 'in-cooldown'];

/** True if the failure may be random. Any other result code is reported only after several consistent responses. */
export const mayBeChance = (testCase: JudgedCase): boolean =>
  !hasCode(testCase, ...RETRIED_CODES) && (isProviderCode(testCase.result.code) || hasCode(testCase, ...CHANCE_CODES));

/** A failure that cannot be random counts as this many failed requests. */
const CERTAIN_FAILURE_WEIGHT = 3;

/** `unknown` is `['node']` if any node may have served the requests. */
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

const isStoreFailure = (testCase: JudgedCase): boolean => testCase.result.status === 'unknown' && hasCode(testCase, ...STORE_CODES);

/** True if the node has put the provider in cooldown, which means that the provider failed there earlier. */
export const isBlockedByCooldown = (testCase: JudgedCase): boolean =>
  testCase.result.status === 'unknown' && hasCode(testCase, 'in-cooldown');

const impliesFailure = (testCase: JudgedCase): boolean => isStoreFailure(testCase) || isBlockedByCooldown(testCase);

export const isFailure = (testCase: JudgedCase): boolean => isFailedCase(testCase) || impliesFailure(testCase);

export const isInformativeCase = (testCase: JudgedCase): boolean => isConclusive(testCase) || impliesFailure(testCase);

export function observationsOf(
  cases: readonly JudgedCase[],
  storesOf: StoresOf,
): readonly { readonly test: JudgedCase; readonly observation: Observation<ComparedFactor> }[] {
  // If no request through the balancer failed, the balancer may be avoiding a broken node. Its requests then count for no node.
  const hasFailureOnUnknownNode = cases.some((testCase) => isFailure(testCase) && isOnUnknownNode(testCase));
  const paths = { storesOf, selfIdentifying: selfIdentifyingProviders(cases) };
  return cases.flatMap((testCase) => {
    const unknownFactors: readonly 'node'[] = hasFailureOnUnknownNode && isOnUnknownNode(testCase) ? ['node'] : [];
    return toObservations(testCase, unknownFactors, paths).map((observation) => ({ test: testCase, observation }));
  });
}
