import { groupBy, mapValues, omit } from 'es-toolkit';
import { httpExchanges } from '../../contracts/exchange.js';
import { autoselectsSchema, rootSchema, versionSchema } from '../../contracts/schemas.js';
import { isSameEndpoint, withoutUrlSecrets } from '../endpoint-text.js';
import { listingsOf } from '../sources.js';
import {
  type ChangedEntry,
  compareFields,
  compareSets,
  compareSingleValue,
  differingEntries,
  namesAsValues,
  nodeComponent,
  providerComponent,
  routeComponent,
  singleSighting,
  type Topic,
} from '../topic.js';

const providerOfModel = (model: string): string => model.split('/')[0] ?? model;

const release: Topic = {
  id: 'release',
  read: (view) =>
    listingsOf(view, 'version').flatMap(({ component, json }) => singleSighting(component, versionSchema.parse(json).version)),
  compare: compareSingleValue((now, was) => ({ says: `runs ${now} (was ${was})` })),
};

/** The names of a node's providers, rotations and autoselects. They come from the root page or, if a node blocks it, from the listings. */
const names: Topic = {
  id: 'inventory',
  read(view) {
    const { providersOf, rotationsOf, autoselectsOf } = view.ctx.contract;
    const kinds = [
      { name: 'provider', rootField: 'providers', endpoint: 'providers', parseListing: providersOf },
      { name: 'rotation', rootField: 'rotations', endpoint: 'rotations', parseListing: rotationsOf },
      { name: 'autoselect', rootField: 'autoselect', endpoint: 'autoselects', parseListing: autoselectsOf },
    ] as const;
    const roots = listingsOf(view, 'root').map(({ component, json }) => ({ component, root: rootSchema.parse(json) }));
    const nodesWithRoot = new Set(roots.map(({ component: { level } }) => level));
    return kinds.flatMap(({ name, rootField, endpoint, parseListing }) => {
      const fromRoots = roots.map(({ component, root }) => ({ component, name, values: namesAsValues(root[rootField]) }));
      const fromListings = listingsOf(view, endpoint)
        .filter(({ component: { level } }) => !nodesWithRoot.has(level))
        .map(({ component, json }) => ({ component, name, values: namesAsValues([...parseListing(json).keys()]) }));
      return [...fromRoots, ...fromListings];
    });
  },
  compare: compareSets(
    (kind) => kind,
    (id, kind) => [kind === 'provider' ? providerComponent(id) : routeComponent(id)],
  ),
};

function describeMemberChange({ key, was, now }: ChangedEntry): string {
  if (now === undefined) return `has lost ${key}`;
  return was === undefined ? `now has ${key}` : `gives ${key} weight ${now} (was ${was})`;
}

/** A model that is listed twice has both weights, as in `1+3`. */
const rotations: Topic = {
  id: 'rotations',
  read: (view) =>
    listingsOf(view, 'rotations').flatMap(({ component, json }) =>
      [...view.ctx.contract.rotationsOf(json)].map(([name, members]) => {
        const byModel = groupBy(members, (member) => `${member.provider}/${member.model}`);
        return {
          component,
          name,
          values: mapValues(byModel, (modelMembers) =>
            modelMembers
              .map(({ weight }) => weight ?? 'none')
              .toSorted()
              .join('+'),
          ),
        };
      }),
    ),
  compare: (was, now, name) =>
    differingEntries(was, now).map((entry) => ({
      says: `${describeMemberChange(entry)} in rotation`,
      item: name,
      // A change of one member shifts traffic between all members, so it affects all of their providers.
      touches: [routeComponent(name), ...[entry.key, ...Object.keys(now)].map((model) => providerComponent(providerOfModel(model)))],
    })),
};

const autoselects: Topic = {
  id: 'autoselects',
  read: (view) =>
    listingsOf(view, 'autoselects').flatMap(({ component, json }) =>
      Object.entries(autoselectsSchema.parse(json)).map(([name, { fallback, available_models }]) => ({
        component,
        name,
        values: namesAsValues([...available_models.map(({ model_id }) => model_id), ...(fallback ? [`fallback ${fallback}`] : [])]),
      })),
    ),
  compare: (was, now, name) =>
    differingEntries(was, now).map((entry) => ({
      says: `${describeMemberChange(entry)} in autoselect`,
      item: name,
      touches: [routeComponent(name)],
    })),
};

const providers: Topic = {
  id: 'providers',
  read: (view) =>
    listingsOf(view, 'providers').flatMap(({ component, json }) =>
      [...view.ctx.contract.providersOf(json)].map(([name, { endpoint, type }]) => ({
        component,
        name,
        values: { endpoint: withoutUrlSecrets(endpoint), type },
      })),
    ),
  compare(was, now, name) {
    const compared = isSameEndpoint(was['endpoint'], now['endpoint']) ? omit(was, ['endpoint']) : was;
    return compareFields(compared, now).map((difference) => ({
      ...difference,
      says: `calls provider ${name} with`,
      touches: [providerComponent(name)],
    }));
  },
};

/** Models are compared per provider. A provider without any listed model is ignored, because the node may not have fetched its models yet. */
const models: Topic = {
  id: 'models',
  read: (view) =>
    listingsOf(view, 'models').flatMap(({ component, json }) => {
      const { contract } = view.ctx;
      const ids = contract.modelIdsOf(json).filter((id) => contract.parseModel(id)?.kind === 'provider');
      const idsByProvider = groupBy(ids, (id) => `${providerOfModel(id)}/`);
      return Object.entries(idsByProvider).map(([name, modelIds]) => ({ component, name, values: namesAsValues(modelIds) }));
    }),
  compare: compareSets(
    () => 'model',
    (id) => [providerComponent(providerOfModel(id))],
  ),
};

const TEXT_BY_CHAT_RESULT: Readonly<Record<string, string>> = {
  completed: 'resumed using provider',
  'upstream-failed': 'stopped getting replies from provider',
  'in-cooldown': 'has a cooldown on provider',
  'manually-disabled': 'has disabled provider',
};

const providerUse: Topic = {
  id: 'provider-use',
  read: (view) =>
    httpExchanges(view.record.observations).flatMap(({ request, reading }) => {
      const { to, chat } = request;
      const providerId = request.factors.provider;
      if (to.kind !== 'node' || chat?.kind !== 'direct' || providerId === undefined) return [];
      return reading.meaning.code in TEXT_BY_CHAT_RESULT ? singleSighting(nodeComponent(to.id), reading.meaning.code, providerId) : [];
    }),
  compare: compareSingleValue((now, _, name) => ({
    says: TEXT_BY_CHAT_RESULT[now] ?? now,
    item: name,
    touches: [providerComponent(name)],
  })),
};

export const inventoryTopics = [release, names, rotations, autoselects, providers, models, providerUse];
