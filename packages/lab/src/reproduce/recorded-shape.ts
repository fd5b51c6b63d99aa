import type { Cluster, Contract, Identity, Route, RunView } from 'aisbf-check';
import { DEFAULT_RELEASE, RELEASES, releaseLike } from 'fake-aisbf/releases';
import type { Undeclared } from '../lab-options.js';
import { omitUndefined } from '../omit-undefined.js';
import { labSpec } from '../spec/lab-spec.js';
import type { LabSpec, SpecAutoselect, SpecIdentity, SpecProvider, SpecRotation, SpecRoute } from '../spec/spec.js';
import { type RecordedListings, recordedListings } from './recorded-listings.js';

/** A cluster as a run record shows it. */
export interface RecordedShape {
  readonly spec: LabSpec;
  /** Parts that its cluster file does not declare, so that the lab's does not either. */
  readonly undeclared: readonly Undeclared[];
  /** False: the balancer does not name the node that responded. */
  readonly upstreamHeader: boolean;
  /** What the record does not show and the lab makes up, or leaves out: for a person. */
  readonly madeUp: readonly string[];
}

const MODEL = 'chat-model';

type Target = NonNullable<ReturnType<Contract['parseModel']>>;

/** What each route names, by the contract's grammar. */
type TargetOf = (route: Route) => Target;

const targetsBy =
  (parseModel: Contract['parseModel']): TargetOf =>
  ({ model }) =>
    parseModel(model) ?? { kind: 'provider', id: model, model: MODEL };

/** The lab has two types, by which nodes speak to a provider. */
export function providerOf(id: string, type: string | undefined, model: string): SpecProvider {
  const host = `${id.toLowerCase().replaceAll(/[^\w.-]/g, '-')}.internal`;
  return type === undefined || type === 'ollama'
    ? { id, type: 'ollama', host, endpoint: `http://${host}`, model }
    : { id, type: 'kilo', host, endpoint: `http://${host}/v1`, model };
}

function providersOf({ routes }: Cluster, targetOf: TargetOf, { providers, rotations }: RecordedListings): readonly SpecProvider[] {
  const models = new Map<string, string>();
  const add = (id: string, model: string): void => void (models.has(id) ? undefined : models.set(id, model));
  for (const target of routes.map(targetOf)) if (target.kind === 'provider') add(target.id, target.model);
  for (const { provider, model } of [...rotations.values()].flat()) add(provider, model);
  for (const id of providers.keys()) add(id, MODEL);
  if (models.size === 0) add('alpha', MODEL);
  return [...models].map(([id, model]) => providerOf(id, providers.get(id)?.type, model));
}

/** Rotations that nodes listed, and those that a route names without a member known. */
function rotationsOf({ routes }: Cluster, targetOf: TargetOf, { rotations }: RecordedListings, providers: readonly SpecProvider[]) {
  const listed = [...rotations].flatMap(([id, members]): readonly SpecRotation[] =>
    members.length === 0 ? [] : [{ id, members: members.map(({ provider, model, weight = 1 }) => ({ provider, model, weight })) }],
  );
  const targets = routes.map(targetOf);
  const named = targets.filter(({ kind }) => kind === 'rotation');
  const unknown = [...new Set(named.map(({ id }) => id))].filter((id) => !listed.some((one) => one.id === id));
  const all = [...listed, ...unknown.map((id) => rotationOver(id, providers))];
  // An autoselect without anything to choose from would fail in a healthy lab.
  const lacksChoice = all.length === 0 && targets.some(({ kind }) => kind === 'autoselect');
  return { listed, unknown, rotations: lacksChoice ? [rotationOver(ONLY_CHOICE, providers)] : all };
}

/** What an autoselect chooses where no rotation is known. */
const ONLY_CHOICE = 'only-choice';

/** The first two providers, the first preferred. */
const rotationOver = (id: string, providers: readonly SpecProvider[]): SpecRotation => ({
  id,
  members: providers.slice(0, 2).map(({ id: provider, model }, at) => ({ provider, model, weight: at === 0 ? 10 : 5 })),
});

function autoselectsOf(
  { routes }: Cluster,
  targetOf: TargetOf,
  { autoselects }: RecordedListings,
  rotations: readonly SpecRotation[],
  selector: SpecProvider,
) {
  const named = routes.map(targetOf).filter(({ kind }) => kind === 'autoselect');
  const selectionModel = `${selector.id}/${selector.model}`;
  const choicesOf = (id: string): readonly string[] =>
    (autoselects.get(id)?.rotations ?? []).filter((choice) => rotations.some((one) => one.id === choice));
  const ids = [...new Set([...autoselects.keys(), ...named.map(({ id }) => id)])];
  const unknown = ids.filter((id) => choicesOf(id).length === 0);
  const usual = rotations.slice(0, 2).map(({ id }) => id);
  const all = ids.map((id): SpecAutoselect => ({ id, selectionModel, choices: unknown.includes(id) ? usual : choicesOf(id) }));
  return { unknown, autoselects: all };
}

function identityOf({ id, kind, username, role, scope, harness }: Identity, routes: readonly Route[], targetOf: TargetOf): SpecIdentity {
  if (kind === 'global') return { id, name: id, kind };
  const own = routes.find((route) => route.identities.includes(id) && targetOf(route).kind === 'user-provider');
  const target = own === undefined ? undefined : targetOf(own);
  return {
    id,
    name: id,
    kind,
    username: username ?? id,
    role: role ?? 'user',
    ...omitUndefined({ scope, harness }),
    ...(target === undefined ? {} : { own: providerOf(target.id, undefined, MODEL) }),
  };
}

/** Earlier runs wrote canary rows of any user. The lab needs a dedicated test user to send the same probes. */
function withTestUser({ ctx: { cluster, legacyWrites } }: RunView): readonly Identity[] {
  const { identities, allow, mysql } = cluster;
  const wroteRows = legacyWrites === true && allow.includes('mutates') && mysql?.writeUrl !== undefined;
  if (!wroteRows || identities.some(({ harness }) => harness === true)) return identities;
  const user = identities.find(({ kind }) => kind === 'user');
  return identities.map((identity) => (identity === user ? { ...identity, harness: true } : identity));
}

/** A user's rotations, and further providers of one, are rows that the lab does not write. */
function canBeMade(route: Route, { kind, id }: Target, identities: readonly SpecIdentity[]): boolean {
  if (kind === 'user-rotation' || kind === 'user-autoselect') return false;
  if (kind !== 'user-provider') return true;
  return identities.filter((one) => route.identities.includes(one.id)).every(({ own }) => own?.id === id);
}

const undeclaredIn = (cluster: Cluster): readonly Undeclared[] => [
  ...(['entry', 'mysql', 'redis'] as const).filter((part) => cluster[part] === undefined),
  ...(cluster.neighbours.length === 0 ? (['neighbours'] as const) : []),
];

function environmentsOf({ environment, redis, neighbours: [neighbour] }: Cluster, { environments }: LabSpec): LabSpec['environments'] {
  const { production, staging } = environments;
  const named = (name: string, cachePrefix: string | undefined, responsePrefix: string | undefined) => ({
    name,
    ...omitUndefined({ cachePrefix, responsePrefix }),
  });
  return {
    production: { ...production, ...named(environment, redis?.cachePrefix, redis?.responsePrefix) },
    staging: { ...staging, ...named(neighbour?.name ?? staging.name, neighbour?.cachePrefix, neighbour?.responsePrefix) },
  };
}

const listed = (what: string, ids: readonly string[], ending: string): readonly string[] =>
  ids.length === 0 ? [] : [`${what} ${ids.join(', ')}${ending}`];

/** Works out from a judged run what cluster it is of: no address and no secret of it is needed. */
export function recordedShape(view: RunView): RecordedShape {
  const { started, decided } = view.record;
  const detected = decided === undefined ? {} : { contract: view.ctx.contract.id, release: decided.release };
  const cluster = { ...started.cluster, ...detected, identities: withTestUser(view) };
  return clusterShape(cluster, recordedListings(view), view.ctx.contract.parseModel);
}

/** The lab for a cluster whose nodes list these providers, rotations and autoselects. */
export function clusterShape(cluster: Cluster, listings: RecordedListings, parseModel: Contract['parseModel']): RecordedShape {
  const contract = cluster.contract === 'playbook' ? 'playbook' : 'aisbf-0.99';
  const said = cluster.release;
  const release = said !== undefined && releaseLike(said, RELEASES) !== undefined ? said : DEFAULT_RELEASE;
  const nodes = cluster.nodes.filter(({ drain }) => drain === undefined);
  const usual = labSpec({ nodes: Math.max(1, nodes.length), contract, release });
  const targetOf = targetsBy(parseModel);
  const providers = providersOf(cluster, targetOf, listings);
  const rotations = rotationsOf(cluster, targetOf, listings, providers);
  const [selector = providerOf('alpha', undefined, MODEL)] = providers;
  const autoselects = autoselectsOf(cluster, targetOf, listings, rotations.rotations, selector);
  const identities = cluster.identities.map((identity) => identityOf(identity, cluster.routes, targetOf));
  const [made, left] = [true, false].map((wanted) =>
    cluster.routes.filter((route) => canBeMade(route, targetOf(route), identities) === wanted),
  );
  const routes = (made ?? []).map(({ id, model, identities: own }): SpecRoute => ({ id, name: id, model, identities: own }));
  const maxResponseTtl = cluster.redis?.maxTtlSeconds ?? usual.maxResponseTtl;
  return {
    spec: {
      ...usual,
      cluster: cluster.name,
      nodes: nodes.flatMap(({ id }, at) => (usual.nodes[at] === undefined ? [] : [{ ...usual.nodes[at], id, name: id }])),
      environments: environmentsOf(cluster, usual),
      providers,
      rotations: rotations.rotations,
      autoselects: autoselects.autoselects,
      identities,
      routes,
      responseTtl: Math.min(usual.responseTtl, maxResponseTtl),
      maxResponseTtl,
    },
    undeclared: undeclaredIn(cluster),
    upstreamHeader: cluster.entry === undefined || cluster.entry.upstreamHeader !== undefined,
    madeUp: [
      ...(listings.providers.size === 0 ? ['the types of the providers'] : []),
      ...listed('the members of the rotations', rotations.unknown, ''),
      ...listed('the choices of the autoselects', autoselects.unknown, ''),
      ...(said === release ? [] : [`release ${release} in place of ${said ?? 'an unknown one'}`]),
      ...listed(
        'without the draining nodes',
        cluster.nodes.filter(({ drain }) => drain !== undefined).map(({ id }) => id),
        '',
      ),
      ...listed(
        'without the routes',
        (left ?? []).map(({ id }) => id),
        ' (rows of users that a lab does not write)',
      ),
    ],
  };
}
