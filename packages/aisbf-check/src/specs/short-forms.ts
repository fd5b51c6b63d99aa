import type { Cluster, Route } from '../cluster-file/cluster.js';
import { oncePer } from '../model/once.js';
import { SPECS_CHECK } from '../model/spec.js';
import type { TestCase } from '../model/test-case.js';

/*
 * A short form is an entry of `routes` or `consistency` in the cluster file. Built-in checks test it, but it is selected and reported
 * like a spec. This file maps between short forms and those checks.
 */

const CONSISTENCY_CHECK = 'consistency';
const CHAT_CHECK = 'route-matrix';

/** These keys of a route's `expect` have test cases of their own. The chat's test case covers all other keys. */
const KEY_OF_CHECK: ReadonlyMap<string, keyof Route['expect']> = new Map([
  ['latency', 'maxLatencyMs'],
  ['cost', 'maxTokens'],
  ['streaming', 'streaming'],
]);

export const routeSpecName = (id: string): string => `route ${id}`;
export const consistencySpecName = (id: string): string => `consistency ${id}`;

function checksOfRoute({ expect }: Route): readonly string[] {
  const isDeclared = (key: keyof Route['expect']): boolean => expect[key] !== undefined && expect[key] !== false;
  return [CHAT_CHECK, ...[...KEY_OF_CHECK].flatMap(([check, key]) => (isDeclared(key) ? check : []))];
}

/** Maps the spec name of each route and consistency item to the checks that its test ids begin with. */
export const checksByShortForm = oncePer(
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
  return check === CHAT_CHECK || KEY_OF_CHECK.has(check) ? routeSpecName(route) : undefined;
}

/** Works like {@link specNameOf}, but returns undefined for a stream that the route does not declare. The check `streaming` tests those as well. */
export function declaredSpecNameOf(cluster: Cluster, testCase: TestCase): string | undefined {
  const name = specNameOf(testCase);
  const isDeclared =
    testCase.check === SPECS_CHECK ||
    checksByShortForm(cluster)
      .get(name ?? '')
      ?.includes(testCase.check) === true;
  return isDeclared ? name : undefined;
}

/**
 * Returns the key of the short form that a failed test case is about, if it is about one.
 * @param unmet the key of the unmet expectation, from the result of a chat
 */
export function failedKeyOf({ check }: TestCase, unmet: unknown): string | undefined {
  if (check === CONSISTENCY_CHECK) return 'expect';
  return KEY_OF_CHECK.get(check) ?? (typeof unmet === 'string' ? unmet : undefined);
}
