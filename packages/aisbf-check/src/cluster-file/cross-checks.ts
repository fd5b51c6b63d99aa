import { z } from 'zod';
import { didYouMean } from '../model/did-you-mean.js';
import { missingValueError, type ValidationError } from './zod-problems.js';

// Validates the rules of a cluster file that span several keys. These cross-checks also run on a file that has other mistakes, so the
// schemas below never fail: they replace a missing or invalid value with an empty one.

/** A missing or invalid text becomes `''`. The cross-checks skip such ids, because the main schema reports them. */
const textOrEmpty = z.string().catch('');
const anything = z.unknown().optional();
const listOf = <T extends z.ZodType>(item: T) => z.array(item.catch(() => item.parse({}))).catch([]);

const nodeSchema = z.looseObject({ id: textOrEmpty, name: textOrEmpty });
const mysqlOrRedis = z.looseObject({ responseCache: anything }).optional().catch(undefined);
const identitySchema = z.looseObject({
  id: textOrEmpty,
  kind: textOrEmpty,
  username: anything,
  harness: anything,
  token: anything,
  password: anything,
});

const outlineSchema = z.looseObject({
  authentication: anything,
  mysql: mysqlOrRedis,
  redis: mysqlOrRedis,
  nodes: listOf(nodeSchema),
  identities: listOf(identitySchema),
  routes: listOf(z.looseObject({ id: textOrEmpty, identities: z.array(textOrEmpty).catch([]), expect: z.looseObject({}).catch({}) })),
  neighbours: listOf(
    z.looseObject({
      name: textOrEmpty,
      probe: z
        .looseObject({ identity: identitySchema.optional().catch(undefined) })
        .optional()
        .catch(undefined),
    }),
  ),
  rateLimit: z
    .looseObject({ identity: identitySchema.optional().catch(undefined) })
    .optional()
    .catch(undefined),
  consistency: listOf(z.looseObject({ id: textOrEmpty, expect: textOrEmpty, value: anything, sql: anything })),
});

type Outline = z.infer<typeof outlineSchema>;
type IdentityOutline = Outline['identities'][number];

export function crossCheck(value: unknown): readonly ValidationError[] {
  const parsed = outlineSchema.safeParse(value, { jitless: true });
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
      file.identities.map(({ id }) => id),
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
    ...file.identities.flatMap((listedIdentity, index) => [
      ...checkUsername(listedIdentity, ['identities', index]),
      ...checkCredentials(listedIdentity, ['identities', index], file.authentication !== false),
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

/** A Map keeps the last entry for a key, hence `reverse`. `indexOf` would take quadratic time. */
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

function checkUsername({ kind, username }: IdentityOutline, path: readonly (string | number)[]): readonly ValidationError[] {
  if (kind !== 'user' || username !== undefined) return [];
  return [missingValueError([...path, 'username'], 'which user owns this token?')];
}

function checkCredentials(
  identity: IdentityOutline,
  path: readonly (string | number)[],
  isAuthEnabled: boolean,
): readonly ValidationError[] {
  const { kind } = identity;
  if (!['global', 'user', 'dashboard'].includes(kind)) return [];
  const isDashboard = kind === 'dashboard';
  const neededKey = isDashboard ? 'password' : 'token';
  const forbiddenKey = isDashboard ? 'token' : 'password';
  const needsCredential = isDashboard || isAuthEnabled;
  const missing = (key: string, why: string): ValidationError => missingValueError([...path, key], why);
  const forbidden = (key: string, message: string): ValidationError => ({ path: [...path, key], at: 'key', message });

  const errors: ValidationError[] = [];
  if (needsCredential && identity[neededKey] === undefined) errors.push(missing(neededKey, `a ${kind} identity needs one`));
  if (identity[forbiddenKey] !== undefined) errors.push(forbidden(forbiddenKey, `a ${kind} identity takes no ${forbiddenKey}; remove it`));
  if (isDashboard && identity.username === undefined) errors.push(missing('username', 'which dashboard account logs in?'));
  if (isDashboard && identity.harness !== undefined)
    errors.push(forbidden('harness', 'only a user identity can be the dedicated test user'));
  return errors;
}

function checkUsersNeedAuthentication({ authentication, identities }: Outline): readonly ValidationError[] {
  if (authentication !== false) return [];
  const message = 'a node without authentication knows no user; remove this identity, or authentication: false';
  return identities.flatMap(({ kind }, index) => (kind === 'user' ? [{ path: ['identities', index], at: 'value', message }] : []));
}

function checkSingleResponseCache({ mysql, redis }: Outline): readonly ValidationError[] {
  if (mysql?.responseCache !== true || redis?.responseCache !== true) return [];
  return [{ path: ['mysql', 'responseCache'], at: 'value', message: 'redis.responseCache is true as well; nodes have one response cache' }];
}

function checkSingleTestUser({ identities }: Outline): readonly ValidationError[] {
  // A global identity that is marked as the test user is accepted here. A run detects that mistake when it queries the nodes.
  const [firstIndex, ...laterIndexes] = identities.flatMap(({ harness }, index) => (harness === true ? [index] : []));
  return laterIndexes.map((index) => ({
    path: ['identities', index, 'harness'],
    at: 'value',
    message: `identities[${firstIndex}] is already the dedicated test user`,
  }));
}

function checkIdentityReferences({ identities, routes }: Outline): readonly ValidationError[] {
  const tokenIdentityIds = identities.filter(({ id, kind }) => id !== '' && kind !== 'dashboard').map(({ id }) => id);
  const checkIdExists = (id: string, path: readonly (string | number)[]): readonly ValidationError[] =>
    id === '' || tokenIdentityIds.includes(id)
      ? []
      : [{ path, at: 'value', message: `no identity has the id ${id}${didYouMean(id, tokenIdentityIds)}` }];
  return [
    ...routes.flatMap((route, routeIndex) =>
      route.identities.flatMap((id, position) => checkIdExists(id, ['routes', routeIndex, 'identities', position])),
    ),
    ...routes.flatMap((route, routeIndex) => {
      const firstIndexById = firstIndexes(route.identities);
      return route.identities.flatMap((id, position): readonly ValidationError[] =>
        id === '' || firstIndexById.get(id) === position
          ? []
          : [{ path: ['routes', routeIndex, 'identities', position], at: 'value', message: `${id} is listed twice` }],
      );
    }),
  ];
}

/** These keys of a route's `expect` are tested on a completion. */
const KEYS_OF_COMPLETION = ['schema', 'content', 'maxLatencyMs', 'maxTokens'];

/** These are only warnings, because released versions accepted the keys. */
export function ignoredRouteKeys(value: unknown): readonly ValidationError[] {
  const routes = outlineSchema.safeParse(value, { jitless: true }).data?.routes ?? [];
  return routes.flatMap(({ expect }, index) => {
    const { status, schema = 'chat', streaming } = expect;
    const untested = (key: string, message: string): ValidationError => ({ path: ['routes', index, 'expect', key], at: 'key', message });
    if (typeof status === 'number' && status !== 200) {
      const message = `is not tested on a response with status ${status}; remove it, or write this route as a spec`;
      return KEYS_OF_COMPLETION.filter((key) => expect[key] !== undefined).map((key) => untested(key, message));
    }
    return streaming === true && schema !== 'chat'
      ? [untested('schema', 'is not tested, because a stream is always a chat; remove this key, or streaming')]
      : [];
  });
}

function checkConsistencyItems({ consistency }: Outline): readonly ValidationError[] {
  return consistency.flatMap((item, index): readonly ValidationError[] => {
    const pathOf = (key: string) => ['consistency', index, key];
    const lacksValue = item.expect === 'equal' && item.value === undefined;
    const lacksQuery = item.expect === 'rows' && item.sql === undefined;
    return [
      ...(lacksValue ? [missingValueError(pathOf('value'), '"expect: equal" needs a value to compare with')] : []),
      ...(lacksQuery ? [missingValueError(pathOf('sql'), '"expect: rows" needs a query to compare with')] : []),
    ];
  });
}
