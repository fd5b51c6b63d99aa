import type { Cluster, Route } from '../cluster-file/cluster.js';
import { memoizePerObject } from '../model/once.js';
import { CONSISTENCY_CHECK, SPECS_CHECK } from '../model/spec.js';
import type { TestCase } from '../model/test-case.js';

const CHAT_CHECK = 'route-matrix';

/** `CHAT_CHECK` tests all other keys of a route's `expect`. */
const EXPECT_KEY_BY_CHECK: ReadonlyMap<string, keyof Route['expect']> = new Map([
  ['latency', 'maxLatencyMs'],
  ['cost', 'maxTokens'],
  ['streaming', 'streaming'],
]);

export const routeSpecName = (id: string): string => `route ${id}`;
export const consistencySpecName = (id: string): string => `consistency ${id}`;

function checksOfRoute({ expect }: Route): readonly string[] {
  const isDeclared = (key: keyof Route['expect']): boolean => expect[key] !== undefined && expect[key] !== false;
  const declaredChecks = [...EXPECT_KEY_BY_CHECK].filter(([, key]) => isDeclared(key)).map(([check]) => check);
  return [CHAT_CHECK, ...declaredChecks];
}

export const checksByShortForm = memoizePerObject(
  ({ routes, consistency }: Cluster): ReadonlyMap<string, readonly string[]> =>
    new Map([
      ...routes.map((route) => [routeSpecName(route.id), checksOfRoute(route)] as const),
      ...consistency.map(({ id }) => [consistencySpecName(id), [CONSISTENCY_CHECK]] as const),
    ]),
);

/** Returns the name of the spec or short form that a test case is about. It is undefined for the other built-in checks. */
export function specNameOf({ check, route = '', part = '' }: TestCase): string | undefined {
  if (check === SPECS_CHECK) return part;
  if (check === CONSISTENCY_CHECK) return consistencySpecName(part);
  return check === CHAT_CHECK || EXPECT_KEY_BY_CHECK.has(check) ? routeSpecName(route) : undefined;
}

/**
 * Works like {@link specNameOf}, but returns undefined if the short form did not ask for this check. For example, the check `streaming` also
 * tests routes that do not expect `streaming`.
 */
export function declaredSpecNameOf(cluster: Cluster, test: TestCase): string | undefined {
  const name = specNameOf(test);
  if (name === undefined || test.check === SPECS_CHECK) return name;
  const declaredChecks = checksByShortForm(cluster).get(name) ?? [];
  return declaredChecks.includes(test.check) ? name : undefined;
}

/**
 * Returns the YAML key of the expectation that a route failed, such as `maxLatencyMs`. Returns undefined if the key is unknown.
 * @param keyFromResult the key that the failed result names. It is used for checks that test several keys.
 */
export function failedKeyOf({ check }: TestCase, keyFromResult: unknown): string | undefined {
  return EXPECT_KEY_BY_CHECK.get(check) ?? (typeof keyFromResult === 'string' ? keyFromResult : undefined);
}

/** Returns the names of the specs and short forms that the cluster file declares and does not skip. */
export const activeSpecNames = (cluster: Cluster): readonly string[] => [
  ...checksByShortForm(cluster).keys(),
  ...(cluster.specs ?? []).filter(({ skip }) => skip === undefined).map(({ name }) => name),
];
