import { count, failed as hasFailed, judged, map, numberIn, servedNode, text, unique } from '../../../judge/result-queries.js';
import type { JudgedCase } from '../../../judge/run-view.js';
import type { Json, ProbeCode } from '../../../model/test-result.js';
import { isProviderCode } from '../../facts/controls.js';
import { countedFactors, levelsOf } from '../../facts/factors.js';
import type { StoresOf } from '../../facts/needed-stores.js';
import { metProviders, namedProviders } from '../../facts/served-provider.js';
import type { Met, Observation } from '../observation.js';

/** What test cases are compared by: the components on their path, and the check, since a cause may show in one check only. */
export type ComparedFactor = (typeof countedFactors)[number] | 'store' | 'check';

interface Counts {
  readonly failed: number;
  readonly of: number;
}

const countsIn = (share: Json): Counts => ({
  failed: Math.max(numberIn(share, 'failed'), numberIn(share, 'lost')),
  of: numberIn(share, 'of'),
});

/** What all test cases together tell of the components on the path of each. */
interface Paths {
  readonly storesOf: StoresOf;
  /** See {@link namedProviders}. */
  readonly named: ReadonlySet<string>;
}

/** What one node reads of the shared cache another has written: it may be wrong for either of them. */
function metNodes(testCase: JudgedCase, node: string | undefined): readonly string[] {
  const writer = text(testCase, 'writer');
  return node !== undefined ? [node] : unique([...levelsOf(testCase, 'node'), ...(writer === undefined ? [] : [writer])]);
}

function metLevels(
  testCase: JudgedCase,
  factor: (typeof countedFactors)[number],
  node: string | undefined,
  { named }: Paths,
): readonly string[] {
  if (factor === 'node') return metNodes(testCase, node);
  return factor === 'provider' ? metProviders(testCase, named) : unique(levelsOf(testCase, factor));
}

function metBy(testCase: JudgedCase, node: string | undefined, paths: Paths): readonly Met<ComparedFactor>[] {
  const levels = countedFactors.flatMap((factor) => {
    const own = metLevels(testCase, factor, node, paths);
    return own.map((level) => ({ factor, level, share: 1 / own.length }));
  });
  const { check, part = '' } = testCase.cell;
  const { byCheck, byToken } = paths.storesOf(testCase);
  return [
    ...levels,
    ...unique([...byCheck, ...byToken]).map((level) => ({ factor: 'store' as const, level })),
    { factor: 'check', level: check },
    // Several things are looked at in one check, and a cause may show in one of them.
    { factor: 'check', level: `${check}/${part}` },
  ];
}

/** A request through a balancer that does not say which node it chose. */
const isOfAnyNode = (testCase: JudgedCase): boolean => testCase.cell.entry === 'balancer' && servedNode(testCase) === undefined;

const CHANCE_CODES: readonly string[] = [
  'no-answer',
  'garbage',
  'unexpected-status',
  'unexpected-content',
  'refused',
  'rate-limited',
  'query-failed',
  'store-unreachable',
] satisfies readonly ProbeCode[];

/** What a node says of a provider only after it tried several times (docs/internals/aisbf/rotations.md, Attempts; docs/internals/aisbf/http.md). */
const TRIED_CODES: readonly string[] = ['upstream-failed', 'in-cooldown'];

/** A single request may fail by chance. What a check concludes with a code of its own stands on several responses that agree. */
export const mayBeChance = ({ verdict }: JudgedCase): boolean =>
  !TRIED_CODES.includes(verdict.code) && (isProviderCode(verdict.code) || CHANCE_CODES.includes(verdict.code));

/** So many single failures is such a conclusion worth. */
const CERTAIN = 3;

/** One probe, or as many as the result tells of, by node where that is known. */
function countedIn(testCase: JudgedCase, unknown: readonly 'node'[], paths: Paths): readonly Observation<ComparedFactor>[] {
  /** Other counts than failures (refusals that are as they should be) do not agree with the result. */
  const agrees = (counts: readonly Counts[]): boolean =>
    counts.some(({ of }) => of > 0) && counts.some((own) => own.failed > 0) === isFailure(testCase);
  const byNode = Object.entries(map(testCase, 'byNode')).map(([node, counts]) => ({
    met: metBy(testCase, node, paths),
    ...countsIn(counts),
  }));
  if (agrees(byNode)) return byNode;
  const own = { failed: Math.max(count(testCase, 'failed'), count(testCase, 'lost')), of: count(testCase, 'of') };
  const worth = isFailure(testCase) && !mayBeChance(testCase) ? CERTAIN : 1;
  const { failed, of } = testCase.attempts ?? { failed: isFailure(testCase) ? 1 : 0, of: 1 };
  const counts = agrees([own]) ? own : { failed: failed * worth, of: of * worth };
  return [{ met: metBy(testCase, undefined, paths), unknown, ...counts }];
}

/** What could not be told because a store did not let us in is a failure of that store. */
const STORE_CODES: readonly string[] = ['store-unreachable', 'store-access', 'query-failed'] satisfies readonly ProbeCode[];

const isStoreFailure = ({ verdict }: JudgedCase): boolean => verdict.status === 'unknown' && STORE_CODES.includes(verdict.code);

/** A provider that a node lets rest has failed there before. */
export const isResting = ({ verdict }: JudgedCase): boolean => verdict.status === 'unknown' && verdict.code === 'in-cooldown';

/** What is no longer sent to a place that was late each time would have been late, too. */
const isSpared = (testCase: JudgedCase): boolean => text(testCase, 'because') === 'known-slow';

const failsUnseen = (testCase: JudgedCase): boolean => isStoreFailure(testCase) || isResting(testCase) || isSpared(testCase);

/** Whether attribution has to account for a test case. */
export const isFailure = (testCase: JudgedCase): boolean => hasFailed(testCase) || failsUnseen(testCase);

/** Whether a test case says anything for or against a component. */
export const isTold = (testCase: JudgedCase): boolean => judged(testCase) || failsUnseen(testCase);

/** Judged test cases as the engine counts them, each observation with the test case that it is of. */
export function observationsOf(
  cases: readonly JudgedCase[],
  storesOf: StoresOf,
): readonly { readonly cell: JudgedCase; readonly observation: Observation<ComparedFactor> }[] {
  // A balancer whose requests all pass may keep them from a node that fails, so they do not acquit it.
  const choosesAny = cases.some((testCase) => isFailure(testCase) && isOfAnyNode(testCase));
  const paths = { storesOf, named: namedProviders(cases) };
  return cases.flatMap((cell) =>
    countedIn(cell, choosesAny && isOfAnyNode(cell) ? ['node'] : [], paths).map((observation) => ({ cell, observation })),
  );
}
