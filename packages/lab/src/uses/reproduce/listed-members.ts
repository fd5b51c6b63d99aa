import type { RunView } from 'aisbf-check/runs';
import { parseModel } from 'aisbf-check/runs';
import { difference, uniq } from 'es-toolkit';
import { listingsOfNode } from '../../team-files/run-record/recorded-listings.js';
import type { SpecMember } from '../../topology/spec.js';

type Member = Pick<SpecMember, 'provider' | 'model'>;

const nameOf = ({ provider, model }: Member): string => `${provider}/${model}`;

/** Splits `PROVIDER/MODEL`. The name of a model may have further slashes. */
export function memberNamed(name: string): Member {
  const [provider = '', ...rest] = name.split('/');
  return { provider, model: rest.join('/') };
}

/** Returns the members of the highest weight that a node listed for a rotation, if there are several. */
export function turnTakersOf(view: RunView, node: string | undefined, model: string): readonly string[] {
  const route = parseModel(model);
  const members = route?.kind === 'rotation' ? (listingsOfNode(view, node).rotations.get(route.id) ?? []) : [];
  const highest = Math.max(...members.map(({ weight = 1 }) => weight));
  const names = members.filter(({ weight = 1 }) => weight === highest).map(nameOf);
  return names.length > 1 ? names : [];
}

/** Maps each node to the members of its rotations that another node lacks in the same rotation, as when one of them has old files. */
export function unsharedMembers(view: RunView): ReadonlyMap<string, readonly string[]> {
  const nodes = view.ctx.cluster.nodes.map(({ id }) => ({ node: id, rotations: listingsOfNode(view, id).rotations }));
  const lackedByOthers = (id: string, members: readonly Member[]): readonly string[] =>
    nodes.flatMap(({ rotations }) => difference(members.map(nameOf), (rotations.get(id) ?? members).map(nameOf)));
  return new Map(nodes.map(({ node, rotations }) => [node, uniq([...rotations].flatMap(([id, members]) => lackedByOthers(id, members)))]));
}
