import type { Cluster, Identity, Route } from 'aisbf-check/runs';
import { parseModel } from 'aisbf-check/runs';
import { groupBy, intersection, uniq, uniqBy } from 'es-toolkit';
import { LabUsageError } from '../../support/errors.js';
import { MAX_NODES } from '../../topology/lab-spec.js';
import type { SpecAutoselect, SpecProvider, SpecRotation } from '../../topology/spec.js';
import type { RecordedListings } from '../run-record/recorded-listings.js';
import { createLabProvider, labShapeFromListings, type RecordedShape } from '../run-record/recorded-shape.js';
import { type ModelCall, modelCallsInSpecs } from './spec-calls.js';

// Designs a lab that imitates a user's cluster, so that the user's specs (test scenarios) can pass in the lab.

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

/**
 * A spec's `servedBy` assertion lists the providers that may serve a request. Returns the providers that all such assertions of the calls
 * accept. If the assertions have no provider in common, the first assertion wins.
 */
function acceptedProviders(calls: readonly ModelCall[]): readonly string[] {
  const assertions = calls.flatMap(({ expect }) => expect);
  const lists = assertions
    .filter((assertion) => assertion.kind === 'servedBy' || assertion.kind === 'answeredBy')
    .map(({ providers }) => providers);
  const [first = []] = lists;
  const common = lists.reduce((left, right) => intersection(left, right), first);
  return common.length > 0 ? common : first;
}

/**
 * Returns a pair `[id, accepted providers]` for each rotation or autoselect that has a `servedBy` assertion.
 * A rotation is a weighted list of providers. In an autoselect, an AI model chooses among rotations.
 */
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
  const namedProviders = [...directProviders, ...rotations.flatMap(([, providers]) => providers)];
  const memberOf = (provider: string, index: number) => ({
    provider,
    model: DEFAULT_MODEL,
    weight: index === 0 ? FIRST_MEMBER_WEIGHT : OTHER_MEMBER_WEIGHT,
  });
  return {
    providers: new Map(
      (namedProviders.length > 0 ? namedProviders : DEFAULT_PROVIDERS).map((id) => [id, { type: PROVIDER_TYPE, endpoint: '' }]),
    ),
    rotations: new Map(rotations.map(([id, providers]) => [id, providers.map(memberOf)])),
    autoselects: new Map(autoselects.map(([id]) => [id, { rotations: [rotationIdFor(id)] }])),
  };
}

/** Adds the user's role to an identity. If the cluster file states no role, it is inferred: only administrators can call global models. */
export function withRole(identity: Identity, { routes, identities }: Cluster, calls: readonly ModelCall[]): Identity {
  if (identity.kind === 'global') return identity;
  const identitiesOfUser = identities.filter(({ username }) => username === identity.username);
  const isGlobalCallByUser = ({ model, identities: callers }: Route | ModelCall) =>
    isGlobalModel(model) && identitiesOfUser.some(({ id }) => callers.includes(id));
  // Only chats reveal the role. Other requests, such as embeddings, reach global providers with any role.
  const globalChats = calls.filter(isChat).filter(isGlobalCallByUser);
  const specsImplyAdmin = globalChats.some(({ shouldSucceed }) => shouldSucceed);
  // A route without a list of identities applies to every user, even to a user whom a spec expects to be refused.
  // Such a route therefore counts only if the specs have no global chat for this user.
  const revealsRole = (route: Route): boolean => route.listsIdentities === true || globalChats.length === 0;
  const routesImplyAdmin = routes.some((route) => isGlobalCallByUser(route) && revealsRole(route));
  const declaredRole = identitiesOfUser.find(({ role }) => role !== undefined)?.role;
  const inferredRole = specsImplyAdmin || routesImplyAdmin ? 'admin' : 'user';
  return { ...identity, role: declaredRole ?? inferredRole };
}

/** Adds the further models that the routes request from this provider. */
function withAllModels(provider: SpecProvider, routes: readonly Route[]): SpecProvider {
  const targets = routes.map(({ model }) => parseModel(model));
  const models = targets.flatMap((target) => (target?.kind === 'provider' && target.id === provider.id ? [target.model] : []));
  return { ...provider, otherModels: uniq(models).filter((model) => model !== provider.model) };
}

/** Adds an unused autoselect if the routes have none, because a real AISBF node refuses to start without one. */
export function withAutoselect(routes: readonly Route[]): readonly Route[] {
  if (routes.some(({ model }) => parseModel(model)?.kind === 'autoselect')) return routes;
  return [...routes, { id: SPARE_AUTOSELECT, model: SPARE_AUTOSELECT, identities: [], expect: { status: 200 } }];
}

/**
 * Sets the model that makes an autoselect's choice. That model sees the prompt too, so `servedBy` must accept its provider.
 * The model is therefore taken from the autoselect's first rotation.
 */
function withSelectionModel(autoselect: SpecAutoselect, rotations: readonly SpecRotation[]): SpecAutoselect {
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
  const successfulCalls = calls.filter(({ model, shouldSucceed }) => shouldSucceed && parseModel(model) !== undefined);
  const routeOf = ({ model, identities }: ModelCall): Route => ({ id: model, model, identities, expect: { status: 200 } });
  const allRoutes = [...declared.routes, ...successfulCalls.map(routeOf)];
  const cluster: Cluster = {
    ...declared,
    // Specs may name a drained node, so it runs like any other.
    nodes: declared.nodes.map(({ drain: _drain, ...node }) => node),
    identities: declared.identities.map((identity) => withRole(identity, declared, calls)),
    // A provider's first model is used in rotations, so it must be a chat model. The other models are added below.
    routes: withAutoselect([...declared.routes, ...successfulCalls.filter(isChat).map(routeOf)]),
  };
  const shape = labShapeFromListings(cluster, listingsFor(successfulCalls, allRoutes), parseModel);
  const { spec } = shape;
  // A dashboard account that belongs to no declared user is the nodes' built-in account.
  const nodeAccount = declared.dashboards?.find((account) => !declared.identities.some(({ username }) => username === account.username));
  return {
    ...shape,
    spec: {
      ...spec,
      providers: spec.providers.map((provider) => withAllModels(provider, allRoutes)),
      autoselects: spec.autoselects.map((autoselect) => withSelectionModel(autoselect, spec.rotations)),
      // `own` is a user's private provider.
      identities: spec.identities.map(({ own, ...identity }) =>
        own === undefined ? identity : { ...identity, own: createLabProvider(own.id, PROVIDER_TYPE, own.model) },
      ),
      // The lab keeps only the user's own routes. The extra routes above were needed only to create providers and rotations.
      routes: uniqBy(spec.routes, ({ id }) => id).filter(({ id }) => declared.routes.some((route) => route.id === id)),
      ...(nodeAccount === undefined ? {} : { dashboardUsername: nodeAccount.username }),
      ...(declared.authentication === false ? { authentication: false } : {}),
    },
  };
}
