import { uniq } from 'es-toolkit';
import { providersOf, servingNodeOf } from '../../../judge/result-queries.js';
import type { JudgedCase } from '../../../judge/run-view.js';
import type { Suspect } from '../../../model/finding.js';
import type { StoresOf } from '../../facts/needed-stores.js';
import type { ComparedFactor } from './observations.js';

export const WHOLE_CLUSTER_SUSPECT: Suspect = { factor: 'everything', level: '*' };

const balancer: Suspect = { factor: 'entry', level: 'balancer' };

type Levels = readonly { readonly factor: ComparedFactor; readonly level: string }[];

/** True if the level is a part of the cluster. A check and the entry `direct` only describe how it was probed. */
export const isComponent = ({ factor, level }: Levels[number]): boolean =>
  factor !== 'check' && !(factor === 'entry' && level === 'direct');

const allUseBalancer = (cases: readonly JudgedCase[]): boolean => cases.length > 0 && cases.every(({ test }) => test.entry === 'balancer');

function sharedComponentOf(cases: readonly JudgedCase[], storesOf: StoresOf): Suspect | undefined {
  const sharedSuspect = (factor: Suspect['factor'], levelsOf: (judged: JudgedCase) => readonly string[]): Suspect | undefined => {
    const levelLists = cases.map((judged) => levelsOf(judged));
    if (levelLists.some((levels) => levels.length !== 1)) return undefined;
    const [level, ...otherLevels] = uniq(levelLists.flat());
    return level !== undefined && otherLevels.length === 0 ? { factor, level } : undefined;
  };
  const nodesOfCase = (judged: JudgedCase): readonly string[] => {
    const node = servingNodeOf(judged);
    return node === undefined ? [] : [node];
  };
  return (
    sharedSuspect('node', nodesOfCase) ??
    (allUseBalancer(cases) ? balancer : undefined) ??
    sharedSuspect('provider', providersOf) ??
    sharedSuspect('store', (judged) => storesOf(judged).byCheck)
  );
}

/** If a node fails with a store, only the node is blamed, because the store works for the other nodes. */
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
