import { intersection, partition } from 'es-toolkit';
import { failed, hasCode, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { isBlocked } from '../facts/consequences.js';
import { type ConfigItem, declaredItems, kindsThatNoNodeHas, nodeListings } from '../facts/node-listings.js';
import { makeClaim } from '../make-claim.js';
import type { Claim, Rule } from '../rule.js';

/** A member may be another rotation or an autoselect. */
const NESTED = ['rotation', 'rotations', 'autoselect', 'autoselections'];

/** A rotation with members that no node has. `isEmpty` is true if it has no other member. */
interface BrokenRotation {
  readonly rotation: string;
  readonly missing: readonly string[];
  readonly isEmpty: boolean;
}

function brokenRotations(view: RunView): readonly BrokenRotation[] {
  const roots = nodeListings(view).flatMap(({ ids }) => ids ?? []);
  if (roots.length === 0) return [];
  const known = new Set([...NESTED, ...roots.flatMap((ids) => Object.values(ids).flat())]);
  const all = nodeListings(view).flatMap(({ rotations }) => (rotations.size === 0 ? [] : [rotations]));
  return [...(all[0]?.keys() ?? [])].flatMap((rotation) => {
    const members = all.map((one) => (one.get(rotation) ?? []).map(({ provider }) => provider));
    const missing = unique(members.flat()).filter((id) => !known.has(id) && members.every((own) => own.includes(id)));
    return missing.length === 0 ? [] : { rotation, missing, isEmpty: !members.flat().some((id) => known.has(id)) };
  });
}

/** A broken rotation with the declared routes that depend on it. */
interface Affected extends BrokenRotation {
  readonly routes: readonly string[];
  /** The routes that call the rotation itself, or else the autoselects over it. */
  readonly nearest: readonly string[];
}

function withRoutes(view: RunView, broken: BrokenRotation): Affected {
  const autoselects = nodeListings(view).map((listings) => listings.autoselects);
  const routesWith = (kind: ConfigItem['kind'], has: (id: string) => boolean): readonly string[] =>
    declaredItems(view).flatMap(({ route, item }) => (item.kind === kind && has(item.id) ? route : []));
  const direct = routesWith('rotation', (id) => id === broken.rotation);
  const indirect = routesWith('autoselect', (id) => autoselects.some((listed) => listed.get(id)?.rotations.includes(broken.rotation)));
  return { ...broken, routes: [...direct, ...indirect], nearest: direct.length > 0 ? direct : indirect };
}

/** Rotations that lack the same provider, or break the same route, make one finding. */
function groupsOf(rotations: readonly Affected[]): readonly (readonly Affected[])[] {
  const overlap = (a: Affected, b: Affected): boolean =>
    intersection(a.missing, b.missing).length > 0 || intersection(a.nearest, b.nearest).length > 0;
  return rotations.reduce<readonly (readonly Affected[])[]>((groups, rotation) => {
    const [joined, others] = partition(groups, (group) => group.some((member) => overlap(member, rotation)));
    return [...others, [...joined.flat(), rotation]];
  }, []);
}

function claimFor(view: RunView, group: readonly Affected[]): Claim {
  const missing = unique(group.flatMap((rotation) => rotation.missing));
  const direct = declaredItems(view).flatMap(({ route, item }) => (item.kind === 'provider' && missing.includes(item.id) ? route : []));
  const emptied = group.filter(({ isEmpty }) => isEmpty);
  const affected = [...direct, ...group.flatMap(({ routes }) => routes)];
  const dead = [...direct, ...emptied.flatMap(({ routes }) => routes)];
  const explains = view.cells.filter((testCase) => {
    const { route = '' } = testCase.cell;
    return isBlocked(testCase) ? affected.includes(route) : dead.includes(route) && failed(testCase) && !hasCode(testCase, 'no-answer');
  });
  const claim = makeClaim('unknown-members', {
    finding: {
      id: 'rotation-names-unknown-provider',
      values: { rotations: group.map(({ rotation }) => rotation).join(', '), providers: missing.join(', ') },
    },
    isHarmless: dead.length === 0,
    suspects: unique([...group.flatMap(({ nearest }) => nearest), ...direct]).map((level) => ({ factor: 'route', level })),
    facts: [
      ...(kindsThatNoNodeHas(view).includes('provider') ? ['no node lists any provider'] : []),
      ...(direct.length > 0 ? [`declared routes that call such a provider directly: ${direct.join(', ')}`] : []),
      ...group.map(
        (broken) =>
          `the rotation ${broken.rotation} names ${broken.missing.join(', ')}, which no node lists; ${broken.isEmpty ? 'it has no other member' : 'its other members exist'}`,
      ),
    ],
    explains,
  });
  return { ...claim, standsAlone: true };
}

/** Proposes findings for rotations of declared routes that name a provider which no node has. The nodes' listings show this without a chat. */
export const unknownMembers: Rule = {
  id: 'unknown-members',
  propose(view) {
    const affected = brokenRotations(view).map((broken) => withRoutes(view, broken));
    return groupsOf(affected.filter(({ routes }) => routes.length > 0)).map((group) => claimFor(view, group));
  },
};
