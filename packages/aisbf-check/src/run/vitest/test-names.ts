import type { Cluster } from '../../cluster-file/cluster.js';
import { NOBODY, SPECS_CHECK, type Spec } from '../../model/spec.js';
import type { TestCase } from '../../model/test-case.js';

// Builds readable names for Vitest tests. A spec is a test that the user wrote in YAML, and an identity is a token of the cluster file.

const targetPhrases = ({ node, entry }: TestCase): readonly string[] => [
  ...(node === undefined ? [] : [`on ${node}`]),
  ...(entry === 'balancer' ? ['through the balancer'] : []),
];

/**
 * Returns the name of one of a spec's tests, such as `on aisbf-1` or `as shop through the balancer`.
 * A test that goes to no node and no balancer reads only MySQL or Redis, and is named `in the stores`.
 */
export function specTestName(testCase: TestCase, { identities }: Pick<Spec, 'identities'>): string {
  const identity = identities.length > 1 ? [`as ${testCase.identity ?? NOBODY}`] : [];
  return [...identity, ...targetPhrases(testCase)].join(' ') || 'in the stores';
}

/** Returns a readable name for a test case, such as `chat-default as admin on aisbf-3` or `shared cache (read) on aisbf-1`. */
export function readableCaseName(testCase: TestCase, cluster: Cluster): string {
  // `part` distinguishes the test cases of one check. It holds the name of a spec, the id of a `consistency` item, or a variant such as `read`.
  const { check, node, identity, route, part } = testCase;
  const spec = check === SPECS_CHECK ? cluster.specs?.find(({ name }) => name === part) : undefined;
  if (spec !== undefined) return `${spec.name} ${specTestName(testCase, spec)}`;
  const consistencyItem = check === 'consistency' ? cluster.consistency.find(({ id }) => id === part) : undefined;
  if (consistencyItem !== undefined && node !== undefined)
    return consistencyItem.expect === 'agree' ? `${node} has the same ${part} as the other nodes` : `${node} has the expected ${part}`;
  // `route-matrix` calls every route on every node. Its tests are named after the route, without the name of the check.
  const leadingWords = check === 'route-matrix' ? [route] : [check.replaceAll('-', ' '), route && `of ${route}`];
  const words = [...leadingWords, part && `(${part})`, identity && `as ${identity}`, ...targetPhrases(testCase)];
  return words.filter(Boolean).join(' ');
}
