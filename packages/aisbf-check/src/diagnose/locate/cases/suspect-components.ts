import { providersOf, servedNode, unique } from '../../../judge/result-queries.js';
import type { JudgedCase } from '../../../judge/run-view.js';
import type { Suspect } from '../../../model/finding.js';
import type { StoresOf } from '../../facts/needed-stores.js';
import type { ComparedFactor } from './observations.js';

export const everything: Suspect = { factor: 'everything', level: '*' };

const balancer: Suspect = { factor: 'entry', level: 'balancer' };

type Levels = readonly { readonly factor: ComparedFactor; readonly level: string }[];

/** True if the level is a part of the cluster. A check and the entry `direct` only describe how it was probed. */
export const isComponent = ({ factor, level }: Levels[number]): boolean =>
  factor !== 'check' && !(factor === 'entry' && level === 'direct');

/** Returns the single node, balancer, provider or store that all these test cases depend on, if there is one. */
function sharedBy(cases: readonly JudgedCase[], storesOf: StoresOf): Suspect | undefined {
  const soleShared = (factor: Suspect['factor'], levelsOf: (testCase: JudgedCase) => readonly string[]): Suspect | undefined => {
    const [first, ...more] = unique(cases.map((testCase) => JSON.stringify(levelsOf(testCase))));
    const [level, another] = first === undefined || more.length > 0 ? [] : cases.slice(0, 1).flatMap(levelsOf);
    return level === undefined || another !== undefined ? undefined : { factor, level };
  };
  const allUseBalancer = cases.length > 0 && cases.every(({ cell }) => cell.entry === 'balancer');
  return (
    soleShared('node', (testCase) => [servedNode(testCase) ?? []].flat()) ??
    (allUseBalancer ? balancer : undefined) ??
    soleShared('provider', providersOf) ??
    soleShared('store', (testCase) => storesOf(testCase).byCheck)
  );
}

/**
 * Translates a cause from the statistical engine into the components to blame. For a node paired with a store it blames the node, because
 * the store serves the other nodes. For a whole check it blames what all test cases of that check depend on.
 */
export function componentsOf(cause: Levels, cases: readonly JudgedCase[], storesOf: StoresOf): readonly Suspect[] {
  const named = cause.filter(isComponent);
  const hasNode = named.some(({ factor }) => factor === 'node');
  const components = named.flatMap(({ factor, level }) =>
    factor === 'check' || (factor === 'store' && hasNode) ? [] : [{ factor, level } satisfies Suspect],
  );
  // If a node fails only through the balancer, the link between the two is the suspect.
  const failsOnlyThroughBalancer = hasNode && components.length === 1 && cases.length > 0 && cases.every(({ cell }) => cell.entry === 'balancer');
  if (failsOnlyThroughBalancer) return [balancer, ...components];
  return components.length > 0 ? components : [sharedBy(cases, storesOf) ?? everything];
}
