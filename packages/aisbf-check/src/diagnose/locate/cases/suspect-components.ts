import { providersOf, servingNodeOf, unique } from '../../../judge/result-queries.js';
import type { JudgedCase } from '../../../judge/run-view.js';
import type { Suspect } from '../../../model/finding.js';
import type { StoresOf } from '../../facts/needed-stores.js';
import type { ComparedFactor } from './observations.js';

// Decides which components of the cluster are the suspects for a statistically located cause. Causes and suspects both consist of a kind (`factor`,
// such as node) and a name (`level`, such as aisbf-2). The factor `entry` is how a request entered the cluster: `direct` or `balancer`.

/** The suspect that stands for the whole cluster. */
export const WHOLE_CLUSTER_SUSPECT: Suspect = { factor: 'everything', level: '*' };

const balancer: Suspect = { factor: 'entry', level: 'balancer' };

type Levels = readonly { readonly factor: ComparedFactor; readonly level: string }[];

/** True if the level is a part of the cluster. A check and the entry `direct` only describe how it was probed. */
export const isComponent = ({ factor, level }: Levels[number]): boolean =>
  factor !== 'check' && !(factor === 'entry' && level === 'direct');

const allUseBalancer = (cases: readonly JudgedCase[]): boolean => cases.length > 0 && cases.every(({ cell }) => cell.entry === 'balancer');

/** Returns the single node, balancer, provider or store that all these test cases depend on, if there is one. */
function sharedComponentOf(cases: readonly JudgedCase[], storesOf: StoresOf): Suspect | undefined {
  /** Returns a suspect if every test case has exactly one level of the factor, and it is the same level. */
  const sharedSuspect = (factor: Suspect['factor'], levelsOf: (testCase: JudgedCase) => readonly string[]): Suspect | undefined => {
    const levelLists = cases.map((testCase) => levelsOf(testCase));
    if (levelLists.some((levels) => levels.length !== 1)) return undefined;
    const [level, ...otherLevels] = unique(levelLists.flat());
    return level !== undefined && otherLevels.length === 0 ? { factor, level } : undefined;
  };
  const nodesOfCase = (testCase: JudgedCase): readonly string[] => {
    const node = servingNodeOf(testCase);
    return node === undefined ? [] : [node];
  };
  return (
    sharedSuspect('node', nodesOfCase) ??
    (allUseBalancer(cases) ? balancer : undefined) ??
    sharedSuspect('provider', providersOf) ??
    sharedSuspect('store', (testCase) => storesOf(testCase).byCheck)
  );
}

/**
 * Translates a cause from the statistical engine into suspects. If the cause is a node with a store (MySQL or Redis), only the node is blamed,
 * because the store works for the other nodes. If the cause names no component, a component that all the test cases share is blamed.
 */
export function componentsOf(cause: Levels, cases: readonly JudgedCase[], storesOf: StoresOf): readonly Suspect[] {
  const componentLevels = cause.filter(isComponent);
  const hasNode = componentLevels.some(({ factor }) => factor === 'node');
  const components = componentLevels.flatMap(({ factor, level }): readonly Suspect[] => {
    // `isComponent` has already removed the checks. This line only narrows the type.
    if (factor === 'check') return [];
    if (factor === 'store' && hasNode) return [];
    return [{ factor, level }];
  });
  // If a node fails only through the balancer, the link between the two is the suspect.
  const failsOnlyThroughBalancer = hasNode && components.length === 1 && allUseBalancer(cases);
  if (failsOnlyThroughBalancer) return [balancer, ...components];
  return components.length > 0 ? components : [sharedComponentOf(cases, storesOf) ?? WHOLE_CLUSTER_SUSPECT];
}
