import type { RunView } from 'aisbf-check/runs';
import { parseModel } from 'aisbf-check/runs';
import { difference, differenceBy, isEqual, keyBy, maxBy, partition } from 'es-toolkit';
import { SHIPPED_AUTOSELECTS } from '../../team-files/aisbf-config/lab-copy.js';
import { listedModels, listedRotations, listingsOfNode, type NodeListings } from '../../team-files/run-record/recorded-listings.js';
import { type LabSpec, type NodeRoutes, routesOfNode, type SpecAutoselect, type SpecProvider } from '../../topology/spec.js';
import { memberNamed, unsharedMembers } from './listed-members.js';

type Kind = 'providers' | 'rotations' | 'autoselects';

function listedAutoselects({ autoselects, rotations, fallbacks }: NodeListings, { providers }: LabSpec): readonly SpecAutoselect[] {
  if (rotations.size === 0) return [];
  const selectionModel = `${providers[0]?.id}/${providers[0]?.model}`;
  return [...autoselects].map(([id, listed]) => {
    const fallback = fallbacks?.get(id);
    return { id, selectionModel, choices: listed.rotations, ...(fallback && fallback !== listed.rotations[0] && { fallback }) };
  });
}

/** Adds the members that a node has in its list of models, unlike some other node. */
function withOwnModels(view: RunView, node: string, members: readonly string[], providers: readonly SpecProvider[]) {
  const lists = view.ctx.cluster.nodes.map(({ id }) => listedModels(view, id)).filter(({ length }) => length > 0);
  const own = members.filter((name) => listedModels(view, node).includes(name) && !lists.every((list) => list.includes(name)));
  return providers.map((provider) => {
    const models = own.map(memberNamed).flatMap((member) => (member.provider === provider.id ? member.model : []));
    const otherModels = difference(models, [provider.model]);
    return otherModels.length === 0 ? provider : { ...provider, otherModels };
  });
}

const byId = <T extends { readonly id: string }>(items: readonly T[]): Record<string, T> => keyBy(items, ({ id }) => id);

/**
 * Returns the routes of each node whose recorded listings differ from the healthy lab.
 * @param calledModels the models that routes and specs name; the healthy lab has them even if no node does
 */
export function recordedNodeRoutes(view: RunView, healthy: LabSpec, calledModels: readonly string[]): readonly NodeRoutes[] {
  const nodes = healthy.nodes.map(({ id }) => ({ node: id, listings: listingsOfNode(view, id) }));
  const unshared = unsharedMembers(view);
  const called = calledModels.flatMap((model) => parseModel(model) ?? []);
  // Anything else was invented to complete a route, and must stay.
  const isOfCluster = (kind: Kind, id: string): boolean =>
    called.some((model) => `${model.kind}s` === kind && model.id === id) || nodes.some(({ listings }) => listings.ids[kind]?.includes(id));

  return nodes.flatMap(({ node, listings }) => {
    const onNode = <T extends { readonly id: string }>(kind: Kind, items: readonly T[]): readonly T[] =>
      Object.values(byId(items)).filter(({ id }) => (listings.ids[kind]?.includes(id) ?? true) || !isOfCluster(kind, id));
    const providers = withOwnModels(view, node, unshared.get(node) ?? [], onNode('providers', healthy.providers));
    const rotations = onNode('rotations', [...healthy.rotations, ...listedRotations(listings)]);
    const autoselects = onNode('autoselects', [...healthy.autoselects, ...listedAutoselects(listings, healthy)]);
    const differences = {
      ...(!isEqual(byId(providers), byId(healthy.providers)) && { providers }),
      ...(!isEqual(byId(rotations), byId(healthy.rotations)) && { rotations }),
      ...(!isEqual(byId(autoselects), byId(healthy.autoselects)) && { autoselects }),
    };
    return Object.keys(differences).length === 0 ? [] : [{ node, ...differences }];
  });
}

/** Returns the provider and model that a node prefers for a rotation or an autoselect. */
export function preferredMember(spec: LabSpec, node: string, model: string): { provider: string; model: string } | undefined {
  const { rotations, autoselects } = routesOfNode(spec, node);
  const route = parseModel(model);
  if (route?.kind !== 'rotation' && route?.kind !== 'autoselect') return undefined;
  const rotationId = route.kind === 'rotation' ? route.id : autoselects.find(({ id }) => id === route.id)?.choices[0];
  const member = maxBy(rotations.find(({ id }) => id === rotationId)?.members ?? [], ({ weight }) => weight);
  return member && { provider: member.provider, model: member.model };
}

/** A node without autoselect.json has AISBF's empty example, which is no route of the team. */
const isShippedAutoselect = ({ id, choices }: SpecAutoselect): boolean => choices.length === 0 && Object.hasOwn(SHIPPED_AUTOSELECTS, id);

/** Returns one line for each route in which a node differs, such as `n2 has rotation local with lite/fast (weight 1)`. */
export function describeNodeRoutes(spec: LabSpec): readonly string[] {
  const contentsOf = ({ providers, rotations, autoselects }: Pick<LabSpec, Kind>) =>
    new Map<string, string>([
      ...providers.map(({ id }) => [`provider ${id}`, ''] as const),
      ...rotations.map(
        ({ id, members }) =>
          [
            `rotation ${id}`,
            members.map((one) => `${one.provider}/${one.model} (${one.isLastResort ? 'last resort' : `weight ${one.weight}`})`).join(', '),
          ] as const,
      ),
      ...autoselects.map(
        ({ id, choices, fallback = choices[0] }) =>
          [`autoselect ${id}`, `${choices.join(', ') || 'no rotation'}${fallback === undefined ? '' : ` (fallback ${fallback})`}`] as const,
      ),
    ]);
  const usual = contentsOf(spec);
  const autoselects = spec.nodes.flatMap(({ id }) => routesOfNode(spec, id).autoselects);
  // An empty autoselect is a difference if another node has filled it.
  const [empty, filled] = partition(autoselects, isShippedAutoselect);
  const shipped = differenceBy(empty, filled, ({ id }) => id).map(({ id }) => `autoselect ${id}`);
  return (spec.nodeRoutes ?? []).flatMap(({ node }) => {
    const own = contentsOf(routesOfNode(spec, node));
    return [
      ...[...usual.keys()].filter((route) => !own.has(route)).map((route) => `${node} lacks ${route}`),
      ...[...own]
        .filter(([route, content]) => usual.get(route) !== content && !shipped.includes(route))
        .map(([route, content]) => `${node} has ${route} with ${content}`),
    ];
  });
}
