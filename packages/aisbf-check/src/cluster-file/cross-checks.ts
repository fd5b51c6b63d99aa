import { z } from 'zod';
import { didYouMean } from './did-you-mean.js';
import type { Finding } from './zod-problems.js';

const text = z.string().catch('');
const anything = z.unknown().optional();
const listOf = <T extends z.ZodType>(item: T) => z.array(item.catch(() => item.parse({}))).catch([]);

const named = z.looseObject({ id: text, name: text });
const store = z.looseObject({ responseCache: anything }).optional().catch(undefined);
const identity = z.looseObject({ id: text, kind: text, username: anything, harness: anything, token: anything, password: anything });

/** As much of the file as cross-checks read, tolerant of everything else: they run on files that have other problems too. */
const outline = z.looseObject({
  authentication: anything,
  mysql: store,
  redis: store,
  nodes: listOf(named),
  identities: listOf(identity),
  routes: listOf(z.looseObject({ id: text, identities: z.array(text).catch([]) })),
  neighbours: listOf(
    z.looseObject({
      name: text,
      probe: z
        .looseObject({ identity: identity.optional().catch(undefined) })
        .optional()
        .catch(undefined),
    }),
  ),
  rateLimit: z
    .looseObject({ identity: identity.optional().catch(undefined) })
    .optional()
    .catch(undefined),
  consistency: listOf(z.looseObject({ id: text, as: text, request: text, expect: text, value: anything, sql: anything })),
});

type Outline = z.infer<typeof outline>;

/** What no single key can tell: ids used twice, ids that nothing has, keys that need one another. */
export function crossCheck(value: unknown): readonly Finding[] {
  const parsed = outline.safeParse(value, { jitless: true });
  if (!parsed.success) return [];
  const file = parsed.data;
  return [
    ...duplicates(
      'nodes',
      'id',
      file.nodes.map((node) => node.id),
    ),
    ...duplicates(
      'identities',
      'id',
      file.identities.map((one) => one.id),
    ),
    ...duplicates(
      'routes',
      'id',
      file.routes.map((route) => route.id),
    ),
    ...duplicates(
      'neighbours',
      'name',
      file.neighbours.map((neighbour) => neighbour.name),
    ),
    ...duplicates(
      'consistency',
      'id',
      file.consistency.map((item) => item.id),
    ),
    ...file.identities.flatMap((one, index) => [
      ...username(one, ['identities', index]),
      ...credential(one, ['identities', index], file.authentication !== false),
    ]),
    ...usersWithoutAuthentication(file),
    ...twoResponseCaches(file),
    ...file.neighbours.flatMap(({ probe }, index) =>
      probe?.identity ? username(probe.identity, ['neighbours', index, 'probe', 'identity']) : [],
    ),
    ...(file.rateLimit?.identity ? username(file.rateLimit.identity, ['rateLimit', 'identity']) : []),
    ...harness(file),
    ...references(file),
    ...consistency(file),
  ];
}

/** Where each id stands first. `indexOf` for each would take quadratic time in a long list. */
const firstIndexes = (ids: readonly string[]): ReadonlyMap<string, number> =>
  new Map(ids.map((id, index) => [id, index] as const).reverse());

function duplicates(list: string, key: string, ids: readonly string[]): readonly Finding[] {
  const firstAt = firstIndexes(ids);
  return ids.flatMap((id, index) => {
    const first = firstAt.get(id);
    if (id === '' || first === index) return [];
    return [{ path: [list, index, key], at: 'value', message: `${id} is already the ${key} of ${list}[${first}]` } satisfies Finding];
  });
}

function username(one: Outline['identities'][number], path: readonly (string | number)[]): readonly Finding[] {
  if (one.kind !== 'user' || one.username !== undefined) return [];
  return [{ path: [...path, 'username'], at: 'value', message: 'is missing: which user owns this token?' }];
}

function credential(one: Outline['identities'][number], path: readonly (string | number)[], needsToken: boolean): readonly Finding[] {
  if (!['global', 'user', 'dashboard'].includes(one.kind)) return [];
  const [needed, foreign] = one.kind === 'dashboard' ? (['password', 'token'] as const) : (['token', 'password'] as const);
  const missing = (key: string, why: string): Finding => ({ path: [...path, key], at: 'value', message: `is missing: ${why}` });
  return [
    ...(one[needed] === undefined && (needsToken || needed === 'password') ? [missing(needed, `a ${one.kind} identity needs one`)] : []),
    ...(one[foreign] === undefined
      ? []
      : [{ path: [...path, foreign], at: 'key' as const, message: `a ${one.kind} identity takes no ${foreign}: remove it` }]),
    ...(one.kind === 'dashboard' && one.username === undefined ? [missing('username', 'which dashboard account logs in?')] : []),
    ...(one.kind === 'dashboard' && one.harness !== undefined
      ? [{ path: [...path, 'harness'], at: 'key' as const, message: 'only a user identity can be the dedicated test user' }]
      : []),
  ];
}

function usersWithoutAuthentication({ authentication, identities }: Outline): readonly Finding[] {
  if (authentication !== false) return [];
  const message = 'a node without authentication knows no user: remove this identity, or authentication: false';
  return identities.flatMap(({ kind }, index) => (kind === 'user' ? [{ path: ['identities', index], at: 'value', message }] : []));
}

function twoResponseCaches({ mysql, redis }: Outline): readonly Finding[] {
  if (mysql?.responseCache !== true || redis?.responseCache !== true) return [];
  return [{ path: ['mysql', 'responseCache'], at: 'value', message: 'redis.responseCache is true as well: nodes have one response cache' }];
}

function harness({ identities }: Outline): readonly Finding[] {
  // A global identity may be it by mistake: that is for the checks to find on the nodes, not for the file's reader to refuse.
  const [first, ...others] = identities.flatMap((one, index) => (one.harness === true ? [index] : []));
  return others.map((index) => ({
    path: ['identities', index, 'harness'],
    at: 'value',
    message: `identities[${first}] is already the dedicated test user`,
  }));
}

function references({ identities, routes, consistency }: Outline): readonly Finding[] {
  const known = identities.flatMap((one) => (one.id === '' || one.kind === 'dashboard' ? [] : [one.id]));
  const unknown = (id: string, path: readonly (string | number)[]): readonly Finding[] =>
    id === '' || known.includes(id) ? [] : [{ path, at: 'value', message: `no identity has the id ${id}${didYouMean(id, known)}` }];
  return [
    ...routes.flatMap((route, r) => route.identities.flatMap((id, i) => unknown(id, ['routes', r, 'identities', i]))),
    ...routes.flatMap((route, r) => {
      const firstAt = firstIndexes(route.identities);
      return route.identities.flatMap((id, i): readonly Finding[] =>
        id === '' || firstAt.get(id) === i ? [] : [{ path: ['routes', r, 'identities', i], at: 'value', message: `${id} is listed twice` }],
      );
    }),
    ...consistency.flatMap((item, c) => unknown(item.as, ['consistency', c, 'as'])),
  ];
}

function consistency({ consistency: items, identities }: Outline): readonly Finding[] {
  return items.flatMap((item, index): readonly Finding[] => {
    const at = (key: string, message: string): readonly Finding[] => [{ path: ['consistency', index, key], at: 'value', message }];
    const asker = identities.find((one) => one.id === item.as);
    return [
      ...(item.expect === 'equal' && item.value === undefined
        ? at('value', 'is missing: "expect: equal" needs a value to compare with')
        : []),
      ...(item.expect === 'rows' && item.sql === undefined ? at('sql', 'is missing: "expect: rows" needs a query to compare with') : []),
      ...(item.request.includes('{username}') && asker?.kind !== 'user'
        ? at('as', '{username} in the request needs a user identity here')
        : []),
    ];
  });
}
