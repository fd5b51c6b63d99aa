/** What each node says that it runs and offers. */

import { groupBy, mapValues } from 'es-toolkit';
import { autoselectsSchema, rootSchema, versionSchema } from '../../contracts/schemas.js';
import { exchangesOf, listingsOf } from '../sources.js';
import { byFields, bySet, bySingle, differingEntries, type Entry, node, provider, route, setOf, single, type Topic } from '../topic.js';

const ownerOf = (model: string): string => model.split('/')[0] ?? model;

const release: Topic = {
  id: 'release',
  read: (view) => listingsOf(view, 'version').flatMap(({ component, json }) => single(component, versionSchema.parse(json).version)),
  compare: bySingle((now, was) => ({ says: `runs ${now} (was ${was})` })),
};

/** The root page has the names, for a run without a global token; the listings have them where that page is closed. */
const names: Topic = {
  id: 'inventory',
  read(view) {
    const { providersOf, rotationsOf, autoselectsOf } = view.ctx.contract;
    const kinds = [
      ['provider', 'providers', 'providers', providersOf],
      ['rotation', 'rotations', 'rotations', rotationsOf],
      ['autoselect', 'autoselect', 'autoselects', autoselectsOf],
    ] as const;
    const roots = listingsOf(view, 'root').map(({ component, json }) => ({ component, root: rootSchema.parse(json) }));
    const withRoot = new Set(roots.map(({ component }) => component.level));
    return kinds.flatMap(([name, field, endpoint, project]) => [
      ...roots.map(({ component, root }) => ({ component, name, values: setOf(root[field]) })),
      ...listingsOf(view, endpoint)
        .filter(({ component }) => !withRoot.has(component.level))
        .map(({ component, json }) => ({ component, name, values: setOf([...project(json).keys()]) })),
    ]);
  },
  compare: bySet(
    (kind) => kind,
    (id, kind) => [kind === 'provider' ? provider(id) : route(id)],
  ),
};

function memberWords({ key, was, now }: Entry): string {
  if (now === undefined) return `no longer has ${key}`;
  return was === undefined ? `now has ${key}` : `gives ${key} weight ${now} (was ${was})`;
}

const rotations: Topic = {
  id: 'rotations',
  read: (view) =>
    listingsOf(view, 'rotations').flatMap(({ component, json }) =>
      [...view.ctx.contract.rotationsOf(json)].map(([name, members]) => {
        const byModel = groupBy(members, (member) => `${member.provider}/${member.model}`);
        return {
          component,
          name,
          values: mapValues(byModel, (same) =>
            same
              .map(({ weight }) => weight ?? 'none')
              .toSorted()
              .join('+'),
          ),
        };
      }),
    ),
  compare: (was, now, name) =>
    differingEntries(was, now).map((entry) => ({
      says: `${memberWords(entry)} in rotation`,
      item: name,
      // The other members get what this one no longer gets.
      touches: [route(name), ...[entry.key, ...Object.keys(now)].map((model) => provider(ownerOf(model)))],
    })),
};

const autoselects: Topic = {
  id: 'autoselects',
  read: (view) =>
    listingsOf(view, 'autoselects').flatMap(({ component, json }) =>
      Object.entries(autoselectsSchema.parse(json)).map(([name, { fallback, available_models }]) => ({
        component,
        name,
        values: setOf([...available_models.map(({ model_id }) => model_id), ...(fallback ? [`fallback ${fallback}`] : [])]),
      })),
    ),
  compare: (was, now, name) =>
    differingEntries(was, now).map((entry) => ({ says: `${memberWords(entry)} in autoselect`, item: name, touches: [route(name)] })),
};

/** Login and query of an endpoint may hold a key. */
export const withoutKeys = (endpoint: string): string => endpoint.replace(/\/\/[^/]*@/, '//').replace(/[?#].*/s, '');

const providers: Topic = {
  id: 'providers',
  read: (view) =>
    listingsOf(view, 'providers').flatMap(({ component, json }) =>
      [...view.ctx.contract.providersOf(json)].map(([name, { endpoint, type }]) => ({
        component,
        name,
        values: { endpoint: withoutKeys(endpoint), type },
      })),
    ),
  compare: (was, now, name) =>
    byFields(was, now).map((one) => ({ ...one, says: `calls provider ${name} with`, touches: [provider(name)] })),
};

/** By provider: a node that has not fetched a provider's list yet shows none of its models, which is no change. */
const models: Topic = {
  id: 'models',
  read: (view) =>
    listingsOf(view, 'models').flatMap(({ component, json }) => {
      const { contract } = view.ctx;
      const ids = contract.modelIdsOf(json).filter((id) => contract.parseModel(id)?.kind === 'provider');
      return Object.entries(groupBy(ids, (id) => `${ownerOf(id)}/`)).map(([name, own]) => ({ component, name, values: setOf(own) }));
    }),
  compare: bySet(
    () => 'model',
    (id) => [provider(ownerOf(id))],
  ),
};

const USE: Readonly<Record<string, string>> = {
  completed: 'again uses provider',
  'upstream-failed': 'no longer gets completions from provider',
  'in-cooldown': 'has a cooldown on provider',
  'manually-disabled': 'has disabled provider',
};

const providerUse: Topic = {
  id: 'provider-use',
  read: (view) =>
    exchangesOf(view).flatMap(({ request: { to, chat, factors }, reading }) => {
      if (to.kind !== 'node' || chat?.kind !== 'direct' || factors.provider === undefined) return [];
      const { code } = reading.meaning;
      return code in USE ? single(node(to.id), code, factors.provider) : [];
    }),
  compare: bySingle((now, _, name) => ({ says: USE[now] ?? now, item: name, touches: [provider(name)] })),
};

export const inventoryTopics = [release, names, rotations, autoselects, providers, models, providerUse];
