import { intersection, partition, uniq } from 'es-toolkit';
import { hasCode, isFailedCase } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { makeClaim } from '../claims/make-claim.js';
import { isBlockedByOtherFailure } from '../facts/consequences.js';
import { type ConfigItem, declaredItems, kindsThatNoNodeHas, nodeListings } from '../facts/node-listings.js';
import { joinAllNames, listFact } from '../phrases/suspect-names.js';
import type { Claim, Rule } from '../rule.js';

/** A member with one of these provider names refers to another rotation or to an autoselect. */
const RESERVED_PROVIDER_NAMES = ['rotation', 'rotations', 'autoselect', 'autoselections'];

/** A rotation with members that no node has. `isEmpty` is true if it has no other member. */
interface BrokenRotation {
  readonly rotation: string;
  readonly missing: readonly string[];
  readonly isEmpty: boolean;
}

function brokenRotations(view: RunView): readonly BrokenRotation[] {
  const idsOfNodes = nodeListings(view).flatMap(({ ids }) => ids ?? []);
  if (idsOfNodes.length === 0) return [];
  const knownIds = new Set([...RESERVED_PROVIDER_NAMES, ...idsOfNodes.flatMap((ids) => Object.values(ids).flat())]);
  const rotationsOfNodes = nodeListings(view)
    .map(({ rotations }) => rotations)
    .filter(({ size }) => size > 0);
  const rotationIds = [...(rotationsOfNodes[0]?.keys() ?? [])];
  return rotationIds.flatMap((rotation) => {
    const membersOnNodes = rotationsOfNodes.map((rotations) => (rotations.get(rotation) ?? []).map(({ provider }) => provider));
    const allMembers = uniq(membersOnNodes.flat());
    const isMemberOnEveryNode = (id: string): boolean => membersOnNodes.every((members) => members.includes(id));
    const missing = allMembers.filter((id) => !knownIds.has(id) && isMemberOnEveryNode(id));
    if (missing.length === 0) return [];
    return [{ rotation, missing, isEmpty: !allMembers.some((id) => knownIds.has(id)) }];
  });
}

interface AffectedRotation extends BrokenRotation {
  readonly routes: readonly string[];
  /** The routes that call the rotation directly. If there are none, the routes that reach it through an autoselect. */
  readonly nearest: readonly string[];
}

function withRoutes(view: RunView, broken: BrokenRotation): AffectedRotation {
  const autoselects = nodeListings(view).map((listings) => listings.autoselects);
  const routesWith = (kind: ConfigItem['kind'], matchesId: (id: string) => boolean): readonly string[] =>
    declaredItems(view)
      .filter(({ item }) => item.kind === kind && matchesId(item.id))
      .map(({ route }) => route);
  const direct = routesWith('rotation', (id) => id === broken.rotation);
  const indirect = routesWith('autoselect', (id) => autoselects.some((listed) => listed.get(id)?.rotations.includes(broken.rotation)));
  return { ...broken, routes: [...direct, ...indirect], nearest: direct.length > 0 ? direct : indirect };
}

/** Rotations that lack the same provider, or break the same route, make one finding. */
function groupsOf(rotations: readonly AffectedRotation[]): readonly (readonly AffectedRotation[])[] {
  const overlap = (a: AffectedRotation, b: AffectedRotation): boolean =>
    intersection(a.missing, b.missing).length > 0 || intersection(a.nearest, b.nearest).length > 0;
  return rotations.reduce<readonly (readonly AffectedRotation[])[]>((groups, rotation) => {
    const [overlappingGroups, separateGroups] = partition(groups, (group) => group.some((member) => overlap(member, rotation)));
    return [...separateGroups, [...overlappingGroups.flat(), rotation]];
  }, []);
}

function claimFor(view: RunView, group: readonly AffectedRotation[]): Claim {
  const missing = uniq(group.flatMap((rotation) => rotation.missing));
  const directRoutes = declaredItems(view)
    .filter(({ item }) => item.kind === 'provider' && missing.includes(item.id))
    .map(({ route }) => route);
  const emptyRotations = group.filter(({ isEmpty }) => isEmpty);
  const affectedRoutes = [...directRoutes, ...group.flatMap(({ routes }) => routes)];
  const deadRoutes = [...directRoutes, ...emptyRotations.flatMap(({ routes }) => routes)];
  const explains = view.cases.filter((judged) => {
    const { route = '' } = judged.test;
    if (isBlockedByOtherFailure(judged)) return affectedRoutes.includes(route);
    return deadRoutes.includes(route) && isFailedCase(judged) && !hasCode(judged, 'no-answer');
  });
  const claim = makeClaim('unknown-members', {
    finding: {
      id: 'rotation-names-unknown-provider',
      values: { rotations: group.map(({ rotation }) => rotation).join(', '), providers: missing.join(', ') },
    },
    isHarmless: deadRoutes.length === 0,
    suspects: uniq([...group.flatMap(({ nearest }) => nearest), ...directRoutes]).map((route) => ({ factor: 'route', level: route })),
    facts: [
      ...(kindsThatNoNodeHas(view).includes('provider') ? ['no node lists any provider'] : []),
      ...listFact('declared routes that call such a provider directly', directRoutes),
      ...group.map(
        (broken) =>
          `the rotation ${broken.rotation} names ${joinAllNames(broken.missing)}, which no node lists; ${broken.isEmpty ? 'it has no other member' : 'its other members exist'}`,
      ),
    ],
    explains,
  });
  return { ...claim, standsAlone: true };
}

/** The nodes' listings show a member that no node has even if no chat is sent. */
export const unknownMembers: Rule = {
  id: 'unknown-members',
  propose(view) {
    const affected = brokenRotations(view).map((broken) => withRoutes(view, broken));
    return groupsOf(affected.filter(({ routes }) => routes.length > 0)).map((group) => claimFor(view, group));
  },
};
