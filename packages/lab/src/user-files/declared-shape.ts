import type { Cluster, Identity, Route } from 'aisbf-check';
import { parseModel } from 'aisbf-check/runs';
import { groupBy, intersection, uniq, uniqBy } from 'es-toolkit';
import { LabUsageError } from '../errors.js';
import type { RecordedListings } from '../reproduce/recorded-listings.js';
import { createLabProvider, labShapeFromListings, type RecordedShape } from '../reproduce/recorded-shape.js';
import { MAX_NODES } from '../spec/lab-spec.js';
import type { SpecAutoselect, SpecProvider, SpecRotation } from '../spec/spec.js';
import { type ModelCall, modelCallsInSpecs } from './spec-calls.js';

// Designs a lab that imitates a user's cluster, so that the user's specs (test scenarios) can pass in it.
// A route's model names a provider, a rotation (a weighted list of providers) or an autoselect (an AI model chooses among rotations).
// A spec's `servedBy` assertion lists the providers that may serve a request.

/** Nodes forward tools and streams to providers of this type. */
const PROVIDER_TYPE = 'kilo';
const DEFAULT_PROVIDERS = ['alpha', 'beta'];
const DEFAULT_MODEL = 'chat-model';
const SPARE_AUTOSELECT = 'autoselect:unused';
/** The first member of a rotation is preferred, so it has the higher weight. */
const FIRST_MEMBER_WEIGHT = 10;
const OTHER_MEMBER_WEIGHT = 5;

const isChat = ({ messages }: ModelCall): boolean => messages.length > 0;
/** A global model is configured on the nodes. The other models belong to one user. */
const isGlobalModel = (model: string): boolean => parseModel(model)?.kind.startsWith('user-') === false;

/** Returns the providers that every `servedBy` assertion of these calls accepts. If the assertions conflict, the first one wins. */
function acceptedProviders(calls: readonly ModelCall[]): readonly string[] {
  const assertions = calls.flatMap(({ expect }) => expect);
  const lists = assertions.filter((assertion) => assertion.kind === 'servedBy').map(({ providers }) => providers);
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

/** Returns the providers, rotations and autoselects that satisfy the specs. An autoselect with `servedBy` gets its own rotation. */
function listingsFor(calls: readonly ModelCall[], routes: readonly Route[]): RecordedListings {
  const autoselects = restrictedRoutes('autoselect', calls);
  const rotationIdFor = (autoselect: string): string => `${autoselect}-choice`;
  const rotations = [
    ...restrictedRoutes('rotation', calls),
    ...autoselects.map(([id, providers]) => [rotationIdFor(id), providers] as const),
  ];
  const directProviders = routes
    .map(({ model }) => parseModel(model))
    .flatMap((target) => (target?.kind === 'provider' ? [target.id] : []));
  const named = [...directProviders, ...rotations.flatMap(([, providers]) => providers)];
  const memberOf = (provider: string, index: number) => ({
    provider,
    model: DEFAULT_MODEL,
    weight: index === 0 ? FIRST_MEMBER_WEIGHT : OTHER_MEMBER_WEIGHT,
  });
  return {
    providers: new Map((named.length > 0 ? named : DEFAULT_PROVIDERS).map((id) => [id, { type: PROVIDER_TYPE, endpoint: '' }])),
    rotations: new Map(rotations.map(([id, providers]) => [id, providers.map(memberOf)])),
    autoselects: new Map(autoselects.map(([id]) => [id, { rotations: [rotationIdFor(id)] }])),
  };
}

/** Infers a user's role, which a cluster file need not state. Only administrators can call global routes. */
function withRole(identity: Identity, { routes, identities }: Cluster, calls: readonly ModelCall[]): Identity {
  if (identity.kind === 'global') return identity;
  const identitiesOfUser = identities.filter(({ username }) => username === identity.username);
  const callsGlobal = ({ model, identities: callers }: Route | ModelCall) =>
    isGlobalModel(model) && identitiesOfUser.some(({ id }) => callers.includes(id));
  // Only chats reveal the role. Other requests, such as embeddings, reach global providers with any role.
  const globalChats = calls.filter(isChat).filter(callsGlobal);
  const mayChatGlobally = globalChats.some(({ shouldSucceed }) => shouldSucceed);
  // A route that lists no identities applies to all of them, even to one that a spec expects to be refused. The spec then decides.
  const hasGlobalRoute = routes.some((route) => callsGlobal(route) && (route.listsIdentities === true || globalChats.length === 0));
  const declaredRole = identitiesOfUser.find(({ role }) => role !== undefined)?.role;
  const inferredRole = mayChatGlobally || hasGlobalRoute ? 'admin' : 'user';
  return { ...identity, role: declaredRole ?? inferredRole };
}

/** Adds the further models that the routes request from this provider. */
function withAllModels(provider: SpecProvider, routes: readonly Route[]): SpecProvider {
  const targets = routes.map(({ model }) => parseModel(model));
  const models = targets.flatMap((target) => (target?.kind === 'provider' && target.id === provider.id ? [target.model] : []));
  return { ...provider, otherModels: uniq(models).filter((model) => model !== provider.model) };
}

/** Adds an unused autoselect if the routes have none, because a real AISBF node refuses to start without one. */
function withAutoselect(routes: readonly Route[]): readonly Route[] {
  if (routes.some(({ model }) => parseModel(model)?.kind === 'autoselect')) return routes;
  return [...routes, { id: SPARE_AUTOSELECT, model: SPARE_AUTOSELECT, identities: [], expect: { status: 200 } }];
}

/** Lets a provider of the autoselect's first rotation make the choice. The chooser sees the prompt too, so `servedBy` must accept it. */
function withOwnSelector(autoselect: SpecAutoselect, rotations: readonly SpecRotation[]): SpecAutoselect {
  const member = rotations.find(({ id }) => id === autoselect.choices[0])?.members[0];
  return member === undefined ? autoselect : { ...autoselect, selectionModel: `${member.provider}/${member.model}` };
}

/**
 * Derives a lab from a user's cluster file: its nodes, identities and routes, and the models that only its specs name.
 * @throws LabUsageError if it has more nodes than a lab can have
 */
export function labShapeFromClusterFile(declared: Cluster): RecordedShape {
  if (declared.nodes.length > MAX_NODES) {
    throw new LabUsageError(`Failed to plan a lab of ${declared.nodes.length} nodes: the limit is ${MAX_NODES}. Please declare fewer.`);
  }
  const calls = modelCallsInSpecs(declared.specs ?? []);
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
  const shape = labShapeFromListings(cluster, listingsFor(succeeding, routes), parseModel);
  const { spec } = shape;
  // A dashboard account that belongs to no declared user is the nodes' built-in account.
  const nodeAccount = declared.dashboards?.find((account) => !declared.identities.some(({ username }) => username === account.username));
  return {
    ...shape,
    spec: {
      ...spec,
      providers: spec.providers.map((provider) => withAllModels(provider, routes)),
      autoselects: spec.autoselects.map((autoselect) => withOwnSelector(autoselect, spec.rotations)),
      // `own` is a user's private provider.
      identities: spec.identities.map(({ own, ...identity }) =>
        own === undefined ? identity : { ...identity, own: createLabProvider(own.id, PROVIDER_TYPE, own.model) },
      ),
      // The routes that were added above only served to create providers and rotations.
      routes: uniqBy(spec.routes, ({ id }) => id).filter(({ id }) => declared.routes.some((route) => route.id === id)),
      ...(nodeAccount === undefined ? {} : { dashboardUsername: nodeAccount.username }),
      ...(declared.authentication === false ? { authentication: false } : {}),
    },
  };
}
