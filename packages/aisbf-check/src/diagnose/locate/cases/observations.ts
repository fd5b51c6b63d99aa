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
function involvedNodes(judged: JudgedCase, node: string | undefined): readonly string[] {
  const writer = dataString(judged, 'writer');
  return node !== undefined ? [node] : uniq([...levelsOf(judged, 'node'), ...(writer === undefined ? [] : [writer])]);
}

function involvedLevels(
  judged: JudgedCase,
  factor: (typeof countedFactors)[number],
  node: string | undefined,
  { selfIdentifying }: Paths,
): readonly string[] {
  if (factor === 'node') return involvedNodes(judged, node);
  return factor === 'provider' ? possibleServingProviders(judged, selfIdentifying) : uniq(levelsOf(judged, factor));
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
export const mayBeChance = (judged: JudgedCase): boolean =>
  !hasCode(judged, ...RETRIED_CODES) && (isProviderCode(judged.result.code) || hasCode(judged, ...CHANCE_CODES));

/** A failure that cannot be random counts as this many failed requests. */
const CERTAIN_FAILURE_WEIGHT = 3;

/** `unknown` is `['node']` if any node may have served the requests. */
function toObservations(judged: JudgedCase, unknown: readonly 'node'[], paths: Paths): readonly Observation<ComparedFactor>[] {
  // Counts are ignored if they contradict the result. For example, a test case that passed may have counted expected rejections.
  const matchesResult = (counts: readonly Counts[]): boolean => {
    const hasRequests = counts.some(({ of }) => of > 0);
    const hasFailures = counts.some(({ failed }) => failed > 0);
    return hasRequests && hasFailures === isFailure(judged);
  };
  const byNode = Object.entries(dataObject(judged, 'byNode')).map(([node, counts]) => ({
    met: exposuresOf(judged, node, paths),
    ...countsIn(counts),
  }));
  if (matchesResult(byNode)) return byNode;
  const reported = { failed: Math.max(dataNumber(judged, 'failed'), dataNumber(judged, 'lost')), of: dataNumber(judged, 'of') };
  const weight = isFailure(judged) && !mayBeChance(judged) ? CERTAIN_FAILURE_WEIGHT : 1;
  const { failed, of } = judged.attempts ?? { failed: isFailure(judged) ? 1 : 0, of: 1 };
  const counts = matchesResult([reported]) ? reported : { failed: failed * weight, of: of * weight };
  return [{ met: exposuresOf(judged, undefined, paths), unknown, ...counts }];
}

/** A test case that is inconclusive with one of these codes counts as a failure of the store. */
const STORE_CODES: readonly ResultCode[] = ['store-unreachable', 'store-access', 'query-failed'];

const isStoreFailure = (judged: JudgedCase): boolean => judged.result.status === 'unknown' && hasCode(judged, ...STORE_CODES);

/** True if the node has put the provider in cooldown, which means that the provider failed there earlier. */
export const isBlockedByCooldown = (judged: JudgedCase): boolean => judged.result.status === 'unknown' && hasCode(judged, 'in-cooldown');

const impliesFailure = (judged: JudgedCase): boolean => isStoreFailure(judged) || isBlockedByCooldown(judged);

export const isFailure = (judged: JudgedCase): boolean => isFailedCase(judged) || impliesFailure(judged);

export const isInformativeCase = (judged: JudgedCase): boolean => isConclusive(judged) || impliesFailure(judged);

export function observationsOf(
  cases: readonly JudgedCase[],
  storesOf: StoresOf,
): readonly { readonly test: JudgedCase; readonly observation: Observation<ComparedFactor> }[] {
  // If no request through the balancer failed, the balancer may be avoiding a broken node. Its requests then count for no node.
  const hasFailureOnUnknownNode = cases.some((judged) => isFailure(judged) && isOnUnknownNode(judged));
  const paths = { storesOf, selfIdentifying: selfIdentifyingProviders(cases) };
  return cases.flatMap((judged) => {
    const unknownFactors: readonly 'node'[] = hasFailureOnUnknownNode && isOnUnknownNode(judged) ? ['node'] : [];
    return toObservations(judged, unknownFactors, paths).map((observation) => ({ test: judged, observation }));
  });
}
