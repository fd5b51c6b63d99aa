import { expect, it } from 'vitest';
import { type CatalogueEntry, catalogue } from './catalogue.js';
import { formsOf } from './definition.js';

/** Typical values of the placeholders. */
const USUAL: Readonly<Record<string, string>> = {
  bytes: '1400',
  checks: 'shared-cache',
  count: '2',
  date: '2026-05-05',
  days: '5 days',
  declared: 'admin',
  environment: 'staging',
  finding: 'node-unreachable',
  found: 'user',
  from: 'office',
  item: 'providers',
  limit: '2',
  majority: 'TLSv1.3',
  model: 'gpt-5',
  ms: '700',
  node: 'aisbf-2',
  nodes: 'aisbf-2',
  offers: 'aisbf-1 offers TLSv1.2, aisbf-2 offers TLSv1.3',
  pair: 'on aisbf-2 as alice',
  place: 'aisbf-2 and 3 others',
  places: 'aisbf-2',
  provider: 'openai',
  property: 'role',
  proxy: 'http://proxy:3128',
  release: 'without /version',
  requests: '60',
  rivals: 'node aisbf-3',
  seconds: '60',
  shard: '3 of 20',
  skew: '60 s ahead of',
  status: '429',
  store: 'MySQL',
  tables: 'user_api_tokens',
  target: 'aisbf-2',
  times: '2',
  upstreams: '10.0.0.9:8080',
  users: 'alice',
  version: 'TLSv1.2',
};

/** For any other placeholder, so that a new finding needs no line here. */
const ANY_VALUE = 'ten signs.';

/** A typical suspect for each pattern of finding ids. */
const SUSPECTS: readonly (readonly [RegExp, string])[] = [
  [/^store-|^database-read/, 'mysql.writeUrl'],
  [/^prefix/, 'staging'],
  [/provider/, 'openai'],
  [/route-missing|with-route|tenants/, 'coding'],
  [/token-|username|wrong-route-prefix|tier|identity/, 'alice'],
  [/with-entry/, 'balancer'],
  [/with-vantage/, 'office'],
  [/./, 'aisbf-2'],
];

function titlesOf({ id, title, variants = {} }: CatalogueEntry): readonly string[] {
  const suspect = SUSPECTS.find(([ids]) => ids.test(id))?.[1] ?? '';
  const texts = [title, ...Object.values(variants).flatMap((variant) => variant.title ?? [])].flatMap(formsOf);
  return [...new Set(texts)].map((text) =>
    text.replace(/\{(\w+)\}/g, (_, name: string) => ({ ...USUAL, suspect, suspects: `${suspect} and 3 others` })[name] ?? ANY_VALUE),
  );
}

const titles = catalogue.flatMap(titlesOf);

it('titles have no malformed placeholder', () => {
  expect(titles.filter((title) => /[{}]/.test(title))).toEqual([]);
});

it('titles have 70 characters at most', () => {
  expect(titles.filter((title) => title.length > 70)).toEqual([]);
});
