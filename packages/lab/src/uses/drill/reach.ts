/**
 * Follows a model's name through a node's configuration files, to find the providers that a chat may call: its "reach".
 * The drill uses that to choose its outages and to word its advice. Whether a test passes depends only on the chats that it sends.
 */
import { parseModel } from 'aisbf-check/runs';
import { memoize, uniq } from 'es-toolkit';
import { delegationKind, unlistedModels } from '../../team-files/aisbf-config/route-members.js';
import { type LabSpec, routesOfNode } from '../../topology/spec.js';
import { modelsOf, type Spec } from './drill-specs.js';

/** A model of a provider that a chat may call. */
export interface Member {
  readonly provider: string;
  readonly model: string;
  /** The fake provider behind it, which several providers may share. */
  readonly upstream: string;
  /** True for the selection model of an autoselect, which chooses a route and does not write the reply. */
  readonly selects: boolean;
  readonly isOllama: boolean;
  /** True if a route names this model, but providers.json does not list it. */
  readonly isUnlisted: boolean;
  /** The number of chats after which members of equal weight have all had their turn. */
  readonly turns: number;
}

/** A name in a route that the files do not define. */
export interface UnknownName {
  /** The route that uses the name, such as `rotation support`. */
  readonly owner: string;
  readonly kind: 'provider' | 'model' | 'rotation' | 'autoselect' | 'route';
  readonly name: string;
  /** The names of this kind that the files do define. */
  readonly known: readonly string[];
}

export interface Reach {
  readonly members: readonly Member[];
  readonly unknownNames: readonly UnknownName[];
}

/** With this selection model, a node chooses by itself. */
const INTERNAL_SELECTION = 'internal';
const NOTHING: Reach = { members: [], unknownNames: [] };

const idsOf = (items: readonly { readonly id: string }[]): readonly string[] => items.map(({ id }) => id);

/** Merges several reaches, and applies `change` to each of their members. */
function combine(parts: readonly Reach[], change = (member: Member): Member => member): Reach {
  return { members: parts.flatMap(({ members }) => members.map(change)), unknownNames: parts.flatMap(({ unknownNames }) => unknownNames) };
}

const unlistedModelsOf = memoize((lab: LabSpec) => memoize((upstream: string) => unlistedModels(lab, upstream)));

/** Follows names through one node's files. `path` holds the routes that led to a name, so that a route which contains itself is followed once. */
class RouteWalker {
  readonly #lab: LabSpec;
  readonly #routes: ReturnType<typeof routesOfNode>;

  constructor(lab: LabSpec, node: string) {
    this.#lab = lab;
    this.#routes = routesOfNode(lab, node);
  }

  /** @param name a rotation, an autoselect, a provider or `provider/model` */
  named(name: string, path: readonly string[]): Reach {
    const { rotations, autoselects, providers } = this.#routes;
    if (idsOf(rotations).includes(name)) return this.rotation(name, path);
    if (idsOf(autoselects).includes(name)) return this.autoselect(name, path);
    const [head = '', ...tail] = name.split('/');
    if (tail.length > 0 || idsOf(providers).includes(head)) return this.member(head, tail.join('/'), path);
    return unknownName(path, 'route', name, idsOf([...rotations, ...autoselects, ...providers]));
  }

  member(provider: string, model: string, path: readonly string[]): Reach {
    // A member whose provider is `rotation` or `autoselect` is another route, and its model is the id of that route.
    const kind = delegationKind(provider);
    if (kind !== undefined) return this[kind](model.trim(), path);
    const found = this.#routes.providers.find(({ id }) => id === provider);
    if (found === undefined) return unknownName(path, 'provider', provider, idsOf(this.#routes.providers));
    const upstream = this.#lab.providers.find(({ host }) => host === found.host)?.id ?? provider;
    const isUnlisted = unlistedModelsOf(this.#lab)(upstream).includes(model);
    return {
      ...(isUnlisted ? unknownName(path, 'model', `${provider}/${model}`, modelsListedBy(found)) : NOTHING),
      members: [{ provider, model, upstream, selects: false, isOllama: found.type === 'ollama', isUnlisted, turns: 1 }],
    };
  }

  rotation(id: string, path: readonly string[]): Reach {
    const owner = `rotation ${id}`;
    if (path.includes(owner)) return NOTHING;
    const members = this.#routes.rotations.find((rotation) => rotation.id === id)?.members;
    if (members === undefined) return unknownName(path, 'rotation', id, idsOf(this.#routes.rotations));
    // A node skips a member whose provider it does not know, so that member takes no turn.
    const exists = (provider: string) => delegationKind(provider) !== undefined || idsOf(this.#routes.providers).includes(provider);
    const weights = members.filter(({ provider }) => exists(provider)).map(({ weight }) => weight);
    const preferredCount = Math.max(1, weights.filter((weight) => weight === Math.max(...weights)).length);
    const parts = members.map(({ provider, model }) => this.member(provider, model, [...path, owner]));
    return combine(parts, (member) => ({ ...member, turns: member.turns * preferredCount }));
  }

  autoselect(id: string, path: readonly string[]): Reach {
    const owner = `autoselect ${id}`;
    if (path.includes(owner)) return NOTHING;
    const autoselect = this.#routes.autoselects.find((candidate) => candidate.id === id);
    if (autoselect === undefined) return unknownName(path, 'autoselect', id, idsOf(this.#routes.autoselects));
    const behind = (name = ''): Reach => (name.trim() === '' ? NOTHING : this.named(name, [...path, owner]));
    const { choices, selectionModel, fallback } = autoselect;
    const selection = selectionModel === INTERNAL_SELECTION ? NOTHING : behind(selectionModel);
    // A node never calls the fallback, so it adds no member. Only a mistake in its own name is reported.
    const unknownNames = behind(fallback).unknownNames.filter((name) => name.owner === owner);
    return combine([
      ...choices.map((choice) => behind(choice)),
      combine([selection], (member) => ({ ...member, selects: true })),
      { members: [], unknownNames },
    ]);
  }
}

const modelsListedBy = ({ id, model, otherModels = [] }: LabSpec['providers'][number]): readonly string[] =>
  [model, ...otherModels].map((name) => `${id}/${name}`);

function unknownName(path: readonly string[], kind: UnknownName['kind'], name: string, known: readonly string[]): Reach {
  return { members: [], unknownNames: [{ owner: path.at(-1) ?? 'chat', kind, name, known }] };
}

/** Lists the members behind a choice of an autoselect. */
export const membersBehind = (lab: LabSpec, node: string, name: string): readonly Member[] =>
  new RouteWalker(lab, node).named(name, []).members;

/** Follows a model as a spec names it. */
export function reachOfModel(lab: LabSpec, node: string, name: string): Reach {
  const walker = new RouteWalker(lab, node);
  const target = parseModel(name);
  if (target === undefined) return walker.named(name, []);
  const { kind, id } = target;
  if (target.kind === 'provider') return walker.member(id, target.model, []);
  if (kind === 'rotation' || kind === 'autoselect') return walker[kind](id, []);
  const own = kind === 'user-provider' ? lab.identities.find((identity) => identity.own?.id === id)?.own : undefined;
  if (own === undefined) return NOTHING;
  const member = { provider: id, model: id, upstream: id, selects: false, isOllama: own.type === 'ollama', isUnlisted: false, turns: 1 };
  return { ...NOTHING, members: [member] };
}

export const reachOf = (lab: LabSpec, node: string, spec: Spec): Reach =>
  combine(modelsOf(spec).map((model) => reachOfModel(lab, node, model)));

export const membersOf = (lab: LabSpec, node: string, spec: Spec): readonly Member[] => reachOf(lab, node, spec).members;

export const upstreamsOf = (members: readonly Member[]): readonly string[] => uniq(members.map(({ upstream }) => upstream));

export const turnsOf = (members: readonly Member[]): number => Math.max(1, ...members.map(({ turns }) => turns));

export const memberName = ({ provider, model }: Pick<Member, 'provider' | 'model'>): string => `${provider}/${model}`;
