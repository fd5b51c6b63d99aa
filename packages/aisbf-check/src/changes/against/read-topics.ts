import { mapKeys, omit } from 'es-toolkit';
import type { EndpointId } from '../../contracts/contract.js';
import { responseView } from '../../contracts/http-response.js';
import { ENABLED, hasSwitches, switchStates } from '../../contracts/rotation-switches.js';
import { autoselectsSchema, versionSchema } from '../../contracts/schemas.js';
import { switchesOn } from '../../engine/rotation-switches.js';
import type { RunView } from '../../judge/run-view.js';
import type { ComparedTopic } from '../../model/configuration-snapshot.js';
import { predatesRevision } from '../../record/probe-revision.js';
import { exchangesOf, listingsOf } from '../sources.js';
import { MYSQL, namesAsValues, nodeComponent, type Sighting, type Values } from '../topic.js';
import { allTopics } from '../topics/registry.js';
import { endpointFields } from './provider-endpoint.js';

export interface RawReading {
  /** The ids of the nodes (or MySQL) that were read, including those that returned an empty listing. */
  readonly sources: readonly string[];
  readonly sightings: readonly Sighting[];
}

type Reader = (view: RunView) => RawReading;

const sourceIdOf = ({ component }: Pick<Sighting, 'component'>): string => component.level;

export const sightingsOf = (view: RunView, topicId: string): readonly Sighting[] =>
  allTopics.find(({ id }) => id === topicId)?.read(view) ?? [];

/** Every node that returned the endpoint's listing counts as a source, even if the listing was empty. */
const fromListing = (view: RunView, endpoint: EndpointId, sightings: readonly Sighting[]): RawReading => ({
  sources: listingsOf(view, endpoint).map(sourceIdOf),
  sightings,
});

const fromSightings = (sightings: readonly Sighting[]): RawReading => ({
  sources: sightings.map(sourceIdOf),
  sightings,
});

/** An item with only one value stores it under the empty field name. */
const singleValue = (value = ''): Values => ({ '': value });

/** Turns a sighting with the values `{ a: '', b: '' }` into 2 sightings with the names `a` and `b`. */
const itemsOfSet = ({ component, values }: Sighting): readonly Sighting[] =>
  Object.keys(values).map((name) => ({ component, name, values: {} }));

const readRelease: Reader = (view) =>
  fromSightings(sightingsOf(view, 'release').map(({ component, values }) => ({ component, values: singleValue(values['value']) })));

const readProviders: Reader = (view) =>
  fromListing(
    view,
    'providers',
    listingsOf(view, 'providers').flatMap(({ component, json }) =>
      [...view.ctx.contract.providersOf(json)].map(([name, { endpoint, type }]) => ({
        component,
        name,
        values: { type, ...endpointFields(endpoint) },
      })),
    ),
  );

const readModels: Reader = (view) =>
  fromListing(
    view,
    'models',
    // The `changes` command names these sightings `<provider>/`. The slash is removed.
    sightingsOf(view, 'models').map(({ name = '', ...sighting }) => ({ ...sighting, name: name.replace(/\/$/, '') })),
  );

const readAutoselects: Reader = (view) =>
  fromListing(
    view,
    'autoselects',
    listingsOf(view, 'autoselects').flatMap(({ component, json }) =>
      Object.entries(autoselectsSchema.parse(json)).map(([name, { fallback, available_models }]) => ({
        component,
        name,
        values: { ...namesAsValues(available_models.map(({ model_id }) => `member ${model_id}`)), ...(fallback ? { fallback } : {}) },
      })),
    ),
  );

/** Only a switch that takes effect is an item, so a node of an older release has none. */
function readSwitches(view: RunView): RawReading {
  const { ctx, responses } = view;
  const hasSwitchesUnasked = ({ json }: { readonly json: unknown }): boolean =>
    predatesRevision(ctx, 13) && hasSwitches(versionSchema.parse(json).version);
  const known = listingsOf(view, 'version')
    .filter((listing) => !hasSwitchesUnasked(listing))
    .map(({ component }) => ({ component, switches: switchesOn(ctx, responses, component.level) }))
    .filter(({ switches }) => switches.kind !== 'unread');
  const sightings = known.flatMap(({ component, switches }) =>
    Object.entries(switches.kind === 'read' ? switchStates(switches.value) : {})
      .filter(([, state]) => state !== ENABLED)
      .map(([name, state]) => ({ component, name, values: singleValue(state) })),
  );
  return { sources: known.map(sourceIdOf), sightings };
}

function readDisabledProviders(view: RunView): RawReading {
  const listings = sightingsOf(view, 'disabled-providers');
  return { ...fromSightings(listings), sightings: listings.flatMap(itemsOfSet) };
}

function readSchema(view: RunView): RawReading {
  // The `migration-level` check has one test case for each table, named in `part`. The case neither passes nor fails if MySQL hides the columns.
  const hiddenTables = view.cases
    .filter(({ test }) => test.check === 'migration-level')
    .filter(({ result }) => result.status !== 'pass' && result.status !== 'fail')
    .map(({ test }) => test.part);
  return fromSightings(
    sightingsOf(view, 'schema')
      .filter(({ name }) => !hiddenTables.includes(name))
      .map(({ name = '', values }) => ({
        component: MYSQL,
        name,
        values: mapKeys(values, (_, key) => String(key).slice(name.length + 1)),
      })),
  );
}

/** Reads whether a node requires a token, from an anonymous request for `/version`. `/health` is unreliable: a sidecar may serve it to anyone. */
function readAuthentication(view: RunView): RawReading {
  const { path, schema } = view.ctx.contract.endpoints.version;
  return fromSightings(
    exchangesOf(view).flatMap(({ request, http }) => {
      const isAnonymousVersionRequest = request.path === path && request.bearer.kind === 'none';
      if (request.to.kind !== 'node' || !isAnonymousVersionRequest || http === undefined) return [];
      const isEnabled = http.status === 401 || http.status === 403;
      if (!isEnabled && !schema.safeParse(responseView(http).json).success) return [];
      return { component: nodeComponent(request.to.id), values: singleValue(isEnabled ? 'enabled' : 'disabled') };
    }),
  );
}

/** Items are named by username, because 2 cluster files may use different ids. */
const readUsers =
  (topicId: string, valuesOf: (sightings: readonly Sighting[]) => Values | undefined): Reader =>
  (view) => {
    const sightings = sightingsOf(view, topicId);
    const users = view.ctx.cluster.identities.filter(({ kind }) => kind === 'user');
    return fromSightings(
      users.flatMap(({ id, username = id }) => {
        const values = valuesOf(sightings.filter(({ component: { level } }) => level === id));
        const hasSeveralTokens = users.filter((user) => user.username === username).length > 1;
        return values === undefined ? [] : { component: MYSQL, name: hasSeveralTokens ? `${username} (${id})` : username, values };
      }),
    );
  };

const USER_LISTS = ['provider', 'rotation', 'autoselect'];

function userConfiguration(lists: readonly Sighting[]): Values | undefined {
  if (lists.length < USER_LISTS.length) return undefined;
  const entries = lists.flatMap(({ name = '', values }) => {
    // A list has a name such as `rotation alice`.
    const [kind] = name.split(' ');
    return Object.keys(values).map((id) => `${kind} ${id}`);
  });
  return namesAsValues(entries);
}

export const TOPIC_READERS: Readonly<Record<ComparedTopic, Reader>> = {
  release: readRelease,
  providers: readProviders,
  models: readModels,
  rotations: (view) => fromListing(view, 'rotations', sightingsOf(view, 'rotations')),
  switches: readSwitches,
  autoselects: readAutoselects,
  'disabled-providers': readDisabledProviders,
  schema: readSchema,
  authentication: readAuthentication,
  users: readUsers('identity', ([row]) => row && omit(row.values, ['username'])),
  tiers: readUsers('tier', ([row]) => row && singleValue(row.values['value'])),
  'user-configuration': readUsers('user-configuration', userConfiguration),
};

/** Reads only the names of the items. This is the fallback if the full listings are not available, as without a global token. */
const readNames =
  (kind: string): Reader =>
  (view) => {
    const listings = sightingsOf(view, 'inventory').filter(({ name }) => name === kind);
    return { ...fromSightings(listings), sightings: listings.flatMap(itemsOfSet) };
  };

export const NAME_READERS: Readonly<Partial<Record<ComparedTopic, Reader>>> = {
  providers: readNames('provider'),
  rotations: readNames('rotation'),
  autoselects: readNames('autoselect'),
};
