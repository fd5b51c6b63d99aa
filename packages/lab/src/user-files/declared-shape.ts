import type { Cluster, Identity, Route } from 'aisbf-check';
import { parseModel } from 'aisbf-check/runs';
import { groupBy, intersection, uniq, uniqBy } from 'es-toolkit';
import { LabUsageError } from '../errors.js';
import type { RecordedListings } from '../reproduce/recorded-listings.js';
import { clusterShape, providerOf, type RecordedShape } from '../reproduce/recorded-shape.js';
import { MAX_NODES } from '../spec/lab-spec.js';
import type { SpecAutoselect, SpecProvider, SpecRotation } from '../spec/spec.js';
import { type ModelCall, specCalls } from './spec-calls.js';

/** Nodes forward tools and streams to providers of this type. */
const PROVIDER_TYPE = 'kilo';
const DEFAULT_PROVIDERS = ['alpha', 'beta'];
const DEFAULT_MODEL = 'chat-model';
const SPARE_AUTOSELECT = 'autoselect:unused';

const isChat = ({ messages }: ModelCall): boolean => messages.length > 0;
const isGlobalModel = (model: string): boolean => parseModel(model)?.kind.startsWith('user-') === false;

/** Returns the providers that every `servedBy` assertion of these calls accepts. If the assertions conflict, the first one wins. */
function acceptedProviders(calls: readonly ModelCall[]): readonly string[] {
  const lists = calls.flatMap(({ expect }) => expect.flatMap((assertion) => (assertion.kind === 'servedBy' ? [assertion.providers] : [])));
  const [first = []] = lists;
  const common = lists.reduce((left, right) => intersection(left, right), first);
  return common.length > 0 ? common : first;
}

/** Returns the routes of that kind that have a `servedBy` assertion, each with the providers that it accepts. */
function restrictedRoutes(kind: 'rotation' | 'autoselect', calls: readonly ModelCall[]): readonly (readonly [string, readonly string[]])[] {
  const ofKind = calls.filter(({ model }) => parseModel(model)?.kind === kind);
  return Object.entries(groupBy(ofKind, ({ model }) => parseModel(model)?.id ?? ''))
    .map(([id, group]) => [id, acceptedProviders(group)] as const)
    .filter(([, providers]) => providers.length > 0);
}

/** Returns what nodes would list if they satisfied the specs. An autoselect with a `servedBy` assertion gets its own rotation. */
function listingsFor(calls: readonly ModelCall[], routes: readonly Route[]): RecordedListings {
  const autoselects = restrictedRoutes('autoselect', calls);
  const choiceOf = (autoselect: string): string => `${autoselect}-choice`;
  const rotations = [...restrictedRoutes('rotation', calls), ...autoselects.map(([id, providers]) => [choiceOf(id), providers] as const)];
  const direct = routes.map(({ model }) => parseModel(model)).flatMap((target) => (target?.kind === 'provider' ? [target.id] : []));
  const named = [...direct, ...rotations.flatMap(([, providers]) => providers)];
  const memberOf = (provider: string, index: number) => ({ provider, model: DEFAULT_MODEL, weight: index === 0 ? 10 : 5 });
  return {
    providers: new Map((named.length > 0 ? named : DEFAULT_PROVIDERS).map((id) => [id, { type: PROVIDER_TYPE, endpoint: '' }])),
    rotations: new Map(rotations.map(([id, providers]) => [id, providers.map(memberOf)])),
    autoselects: new Map(autoselects.map(([id]) => [id, { rotations: [choiceOf(id)] }])),
  };
}

/** Infers a user's role, which a cluster file need not state. Only administrators can call global routes. */
function withRole(identity: Identity, { routes, identities }: Cluster, calls: readonly ModelCall[]): Identity {
  if (identity.kind === 'global') return identity;
  const tokens = identities.filter(({ username }) => username === identity.username);
  const callsGlobal = ({ model, identities: callers }: Route | ModelCall) =>
    isGlobalModel(model) && tokens.some(({ id }) => callers.includes(id));
  // Embeddings and the like reach global providers whatever the role.
  const chats = calls.filter(isChat).filter(callsGlobal);
  const isAdmin = chats.some(({ shouldSucceed }) => shouldSucceed);
  // A route without `identities` names every identity, also one that a spec expects to be refused.
  const callsRoute = routes.some((route) => callsGlobal(route) && (route.listsIdentities === true || chats.length === 0));
  return { ...identity, role: tokens.find(({ role }) => role !== undefined)?.role ?? (isAdmin || callsRoute ? 'admin' : 'user') };
}

function withAllModels(provider: SpecProvider, routes: readonly Route[]): SpecProvider {
  const targets = routes.map(({ model }) => parseModel(model));
  const models = targets.flatMap((target) => (target?.kind === 'provider' && target.id === provider.id ? [target.model] : []));
  return { ...provider, otherModels: uniq(models).filter((model) => model !== provider.model) };
}

/** A released node refuses to start without an autoselect. */
function withAutoselect(routes: readonly Route[]): readonly Route[] {
  if (routes.some(({ model }) => parseModel(model)?.kind === 'autoselect')) return routes;
  return [...routes, { id: SPARE_AUTOSELECT, model: SPARE_AUTOSELECT, identities: [], expect: { status: 200 } }];
}

/** The model that makes an autoselect's choice sees the prompt too, so it must be one that `servedBy` accepts. */
function withOwnSelector(autoselect: SpecAutoselect, rotations: readonly SpecRotation[]): SpecAutoselect {
  const member = rotations.find(({ id }) => id === autoselect.choices[0])?.members[0];
  return member === undefined ? autoselect : { ...autoselect, selectionModel: `${member.provider}/${member.model}` };
}

/**
 * Derives a lab from a user's cluster file: its nodes, identities and routes, and the models that only its specs name.
 * @throws LabUsageError if it has more nodes than a lab can have
 */
export function declaredShape(declared: Cluster): RecordedShape {
  if (declared.nodes.length > MAX_NODES) {
    throw new LabUsageError(`Failed to plan a lab of ${declared.nodes.length} nodes: the limit is ${MAX_NODES}. Please declare fewer.`);
  }
  const calls = specCalls(declared.specs ?? []);
  const succeeding = calls.filter(({ model, shouldSucceed }) => shouldSucceed && parseModel(model) !== undefined);
  const routeOf = ({ model, identities }: ModelCall): Route => ({ id: model, model, identities, expect: { status: 200 } });
  const routes = [...declared.routes, ...succeeding.map(routeOf)];
  const cluster: Cluster = {
    ...declared,
    // Specs may name a drained node, so it runs like any other.
    nodes: declared.nodes.map(({ drain: _drain, ...node }) => node),
    identities: declared.identities.map((identity) => withRole(identity, declared, calls)),
    // A provider's first model becomes a member of rotations, so it must not be one for embeddings.
    routes: withAutoselect([...declared.routes, ...succeeding.filter(isChat).map(routeOf)]),
  };
  const shape = clusterShape(cluster, listingsFor(succeeding, routes), parseModel);
  const { spec } = shape;
  const nodeAccount = declared.dashboards?.find((account) => !declared.identities.some(({ username }) => username === account.username));
  return {
    ...shape,
    spec: {
      ...spec,
      providers: spec.providers.map((provider) => withAllModels(provider, routes)),
      autoselects: spec.autoselects.map((autoselect) => withOwnSelector(autoselect, spec.rotations)),
      identities: spec.identities.map(({ own, ...identity }) =>
        own === undefined ? identity : { ...identity, own: providerOf(own.id, PROVIDER_TYPE, own.model) },
      ),
      routes: uniqBy(spec.routes, ({ id }) => id).filter(({ id }) => declared.routes.some((route) => route.id === id)),
      ...(nodeAccount === undefined ? {} : { dashboardUsername: nodeAccount.username }),
      ...(declared.authentication === false ? { authentication: false } : {}),
    },
  };
}
