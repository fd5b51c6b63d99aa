import { z } from 'zod';
import { didYouMean } from './did-you-mean.js';
import type { ValidationError } from './zod-problems.js';

const text = z.string().catch('');
const anything = z.unknown().optional();
const listOf = <T extends z.ZodType>(item: T) => z.array(item.catch(() => item.parse({}))).catch([]);

const named = z.looseObject({ id: text, name: text });
const store = z.looseObject({ responseCache: anything }).optional().catch(undefined);
const identity = z.looseObject({ id: text, kind: text, username: anything, harness: anything, token: anything, password: anything });

/** The fields that the cross-checks read. The schema accepts invalid values, because the checks also run on files with other problems. */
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

/** Validates the rules of a cluster file that span several keys: duplicate ids, references to unknown ids, and keys that depend on each other. */
export function crossCheck(value: unknown): readonly ValidationError[] {
  const parsed = outline.safeParse(value, { jitless: true });
  if (!parsed.success) return [];
  const file = parsed.data;
  return [
    ...findDuplicates(
      'nodes',
      'id',
      file.nodes.map((node) => node.id),
    ),
    ...findDuplicates(
      'identities',
      'id',
      file.identities.map((entry) => entry.id),
    ),
    ...findDuplicates(
      'routes',
      'id',
      file.routes.map((route) => route.id),
    ),
    ...findDuplicates(
      'neighbours',
      'name',
      file.neighbours.map((neighbour) => neighbour.name),
    ),
    ...findDuplicates(
      'consistency',
      'id',
      file.consistency.map((item) => item.id),
    ),
    ...file.identities.flatMap((entry, index) => [
      ...checkUsername(entry, ['identities', index]),
      ...checkCredentials(entry, ['identities', index], file.authentication !== false),
    ]),
    ...checkUsersNeedAuthentication(file),
    ...checkSingleResponseCache(file),
    ...file.neighbours.flatMap(({ probe }, index) =>
      probe?.identity ? checkUsername(probe.identity, ['neighbours', index, 'probe', 'identity']) : [],
    ),
    ...(file.rateLimit?.identity ? checkUsername(file.rateLimit.identity, ['rateLimit', 'identity']) : []),
    ...checkSingleTestUser(file),
    ...checkIdentityReferences(file),
    ...checkConsistencyItems(file),
  ];
}

/** Maps each id to its first index. Calling `indexOf` for each would take quadratic time in a long list. */
const firstIndexes = (ids: readonly string[]): ReadonlyMap<string, number> =>
  new Map(ids.map((id, index) => [id, index] as const).reverse());

function findDuplicates(list: string, key: string, ids: readonly string[]): readonly ValidationError[] {
  const firstIndexById = firstIndexes(ids);
  return ids.flatMap((id, index) => {
    const first = firstIndexById.get(id);
    if (id === '' || first === index) return [];
    return [
      { path: [list, index, key], at: 'value', message: `${id} is already the ${key} of ${list}[${first}]` } satisfies ValidationError,
    ];
  });
}

function checkUsername(entry: Outline['identities'][number], path: readonly (string | number)[]): readonly ValidationError[] {
  if (entry.kind !== 'user' || entry.username !== undefined) return [];
  return [{ path: [...path, 'username'], at: 'value', message: 'is missing: which user owns this token?' }];
}

function checkCredentials(
  entry: Outline['identities'][number],
  path: readonly (string | number)[],
  needsToken: boolean,
): readonly ValidationError[] {
  if (!['global', 'user', 'dashboard'].includes(entry.kind)) return [];
  const [needed, forbidden] = entry.kind === 'dashboard' ? (['password', 'token'] as const) : (['token', 'password'] as const);
  const missing = (key: string, why: string): ValidationError => ({ path: [...path, key], at: 'value', message: `is missing: ${why}` });
  return [
    ...(entry[needed] === undefined && (needsToken || needed === 'password')
      ? [missing(needed, `a ${entry.kind} identity needs one`)]
      : []),
    ...(entry[forbidden] === undefined
      ? []
      : [{ path: [...path, forbidden], at: 'key' as const, message: `a ${entry.kind} identity takes no ${forbidden}: remove it` }]),
    ...(entry.kind === 'dashboard' && entry.username === undefined ? [missing('username', 'which dashboard account logs in?')] : []),
    ...(entry.kind === 'dashboard' && entry.harness !== undefined
      ? [{ path: [...path, 'harness'], at: 'key' as const, message: 'only a user identity can be the dedicated test user' }]
      : []),
  ];
}

function checkUsersNeedAuthentication({ authentication, identities }: Outline): readonly ValidationError[] {
  if (authentication !== false) return [];
  const message = 'a node without authentication knows no user: remove this identity, or authentication: false';
  return identities.flatMap(({ kind }, index) => (kind === 'user' ? [{ path: ['identities', index], at: 'value', message }] : []));
}

function checkSingleResponseCache({ mysql, redis }: Outline): readonly ValidationError[] {
  if (mysql?.responseCache !== true || redis?.responseCache !== true) return [];
  return [{ path: ['mysql', 'responseCache'], at: 'value', message: 'redis.responseCache is true as well: nodes have one response cache' }];
}

function checkSingleTestUser({ identities }: Outline): readonly ValidationError[] {
  // A global identity that is marked as the test user is accepted here. The checks detect that mistake on the nodes.
  const [first, ...others] = identities.flatMap((entry, index) => (entry.harness === true ? [index] : []));
  return others.map((index) => ({
    path: ['identities', index, 'harness'],
    at: 'value',
    message: `identities[${first}] is already the dedicated test user`,
  }));
}

function checkIdentityReferences({ identities, routes, consistency }: Outline): readonly ValidationError[] {
  const known = identities.flatMap((entry) => (entry.id === '' || entry.kind === 'dashboard' ? [] : [entry.id]));
  const checkKnown = (id: string, path: readonly (string | number)[]): readonly ValidationError[] =>
    id === '' || known.includes(id) ? [] : [{ path, at: 'value', message: `no identity has the id ${id}${didYouMean(id, known)}` }];
  return [
    ...routes.flatMap((route, r) => route.identities.flatMap((id, i) => checkKnown(id, ['routes', r, 'identities', i]))),
    ...routes.flatMap((route, r) => {
      const firstIndexById = firstIndexes(route.identities);
      return route.identities.flatMap((id, i): readonly ValidationError[] =>
        id === '' || firstIndexById.get(id) === i
          ? []
          : [{ path: ['routes', r, 'identities', i], at: 'value', message: `${id} is listed twice` }],
      );
    }),
    ...consistency.flatMap((item, c) => checkKnown(item.as, ['consistency', c, 'as'])),
  ];
}

function checkConsistencyItems({ consistency: items, identities }: Outline): readonly ValidationError[] {
  return items.flatMap((item, index): readonly ValidationError[] => {
    const problemAt = (key: string, message: string): readonly ValidationError[] => [
      { path: ['consistency', index, key], at: 'value', message },
    ];
    const caller = identities.find((one) => one.id === item.as);
    return [
      ...(item.expect === 'equal' && item.value === undefined
        ? problemAt('value', 'is missing: "expect: equal" needs a value to compare with')
        : []),
      ...(item.expect === 'rows' && item.sql === undefined
        ? problemAt('sql', 'is missing: "expect: rows" needs a query to compare with')
        : []),
      ...(item.request.includes('{username}') && caller?.kind !== 'user'
        ? problemAt('as', '{username} in the request needs a user identity here')
        : []),
    ];
  });
}
