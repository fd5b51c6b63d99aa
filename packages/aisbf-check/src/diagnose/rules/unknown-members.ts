import { failed, hasCode, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { isBlocked } from '../facts/consequences.js';
import { nodeListings } from '../facts/node-listings.js';
import { makeClaim } from '../make-claim.js';
import type { Claim, Rule } from '../rule.js';

/** A member may be another rotation or an autoselect. */
const NESTED = ['rotation', 'rotations', 'autoselect', 'autoselections'];

/** A rotation, its members that no node has, and whether those are all. */
interface Broken {
  readonly rotation: string;
  readonly missing: readonly string[];
  readonly isEmpty: boolean;
}

function brokenRotations(view: RunView): readonly Broken[] {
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

function claimFor(view: RunView, { rotation, missing, isEmpty }: Broken): readonly Claim[] {
  const { cluster, contract } = view.ctx;
  const autoselects = nodeListings(view).map((listings) => listings.autoselects);
  const routesWith = (kind: string, has: (id: string) => boolean): readonly string[] =>
    cluster.routes.flatMap(({ id, model }) => {
      const named = contract.parseModel(model);
      return named?.kind === kind && has(named.id) ? id : [];
    });
  const direct = routesWith('rotation', (id) => id === rotation);
  const routes = [...direct, ...routesWith('autoselect', (id) => autoselects.some((one) => one.get(id)?.rotations.includes(rotation)))];
  if (routes.length === 0) return [];
  const explains = view.cells.filter(
    (testCase) =>
      routes.includes(testCase.cell.route ?? '') &&
      (isBlocked(testCase) || (isEmpty && failed(testCase) && !hasCode(testCase, 'no-answer'))),
  );
  const claim = makeClaim('unknown-members', {
    finding: { id: 'rotation-names-unknown-provider', values: { rotation, providers: missing.join(', ') } },
    isHarmless: !isEmpty,
    suspects: (direct.length > 0 ? direct : routes).map((level) => ({ factor: 'route', level })),
    facts: [
      `the rotation ${rotation} names ${missing.join(', ')}, which no node lists`,
      isEmpty ? 'it has no other member' : 'its other members exist',
    ],
    explains,
  });
  return [{ ...claim, standsAlone: true }];
}

/** Rotations of declared routes that name a provider that no node has. The listings show it, without a chat. */
export const unknownMembers: Rule = {
  id: 'unknown-members',
  propose: (view) => brokenRotations(view).flatMap((one) => claimFor(view, one)),
};
