import { providersOf, servedNode, unique } from '../../../judge/result-queries.js';
import type { JudgedCase } from '../../../judge/run-view.js';
import type { Suspect } from '../../../model/finding.js';
import type { StoresOf } from '../../facts/needed-stores.js';
import type { ComparedFactor } from './observations.js';

export const everything: Suspect = { factor: 'everything', level: '*' };

const balancer: Suspect = { factor: 'entry', level: 'balancer' };

type Levels = readonly { readonly factor: ComparedFactor; readonly level: string }[];

/** A check is where a cause shows, and `direct` is how we asked: neither is a component. */
export const isComponent = ({ factor, level }: Levels[number]): boolean =>
  factor !== 'check' && !(factor === 'entry' && level === 'direct');

/** What all these test cases need and nothing else: one node, the balancer, one provider, or one store. */
function sharedBy(cases: readonly JudgedCase[], storesOf: StoresOf): Suspect | undefined {
  const only = (factor: Suspect['factor'], levelsOf: (testCase: JudgedCase) => readonly string[]): Suspect | undefined => {
    const [first, ...more] = unique(cases.map((testCase) => JSON.stringify(levelsOf(testCase))));
    const [level, another] = first === undefined || more.length > 0 ? [] : cases.slice(0, 1).flatMap(levelsOf);
    return level === undefined || another !== undefined ? undefined : { factor, level };
  };
  const isBalancers = cases.length > 0 && cases.every(({ cell }) => cell.entry === 'balancer');
  return (
    only('node', (testCase) => [servedNode(testCase) ?? []].flat()) ??
    (isBalancers ? balancer : undefined) ??
    only('provider', providersOf) ??
    only('store', (testCase) => storesOf(testCase).byCheck)
  );
}

/**
 * The components that a located cause names. A node that fails wherever it needs a store is the node: the store serves the others. A cause that
 * is everything in one check is what all test cases of that check need.
 */
export function componentsOf(cause: Levels, cases: readonly JudgedCase[], storesOf: StoresOf): readonly Suspect[] {
  const named = cause.filter(isComponent);
  const hasNode = named.some(({ factor }) => factor === 'node');
  const components = named.flatMap(({ factor, level }) =>
    factor === 'check' || (factor === 'store' && hasNode) ? [] : [{ factor, level } satisfies Suspect],
  );
  // A node that fails through the balancer only is not reached by it.
  const isOnWay = hasNode && components.length === 1 && cases.length > 0 && cases.every(({ cell }) => cell.entry === 'balancer');
  if (isOnWay) return [balancer, ...components];
  return components.length > 0 ? components : [sharedBy(cases, storesOf) ?? everything];
}
