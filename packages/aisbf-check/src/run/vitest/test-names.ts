import type { Cluster } from '../../cluster-file/cluster.js';
import { NOBODY, SPECS_CHECK, type Spec } from '../../model/spec.js';
import type { TestCase } from '../../model/test-case.js';

const targetPhrases = ({ node, entry }: TestCase): readonly string[] => [
  ...(node === undefined ? [] : [`on ${node}`]),
  ...(entry === 'balancer' ? ['through the balancer'] : []),
];

/** Returns the name of a test within its spec's suite, such as `on aisbf-1` or `as shop through the balancer`. */
export function specTestName(testCase: TestCase, { identities }: Pick<Spec, 'identities'>): string {
  const identity = identities.length > 1 ? [`as ${testCase.identity ?? NOBODY}`] : [];
  return [...identity, ...targetPhrases(testCase)].join(' ') || 'in the stores';
}

/** Returns a readable name for a test case, such as `chat-default as admin on aisbf-3` or `shared cache (read) on aisbf-1`. */
export function sentenceOf(testCase: TestCase, cluster: Cluster): string {
  const { check, node, identity, route, part } = testCase;
  const spec = check === SPECS_CHECK ? cluster.specs?.find(({ name }) => name === part) : undefined;
  if (spec !== undefined) return `${spec.name} ${specTestName(testCase, spec)}`;
  const item = check === 'consistency' ? cluster.consistency.find(({ id }) => id === part) : undefined;
  if (item !== undefined && node !== undefined)
    return item.expect === 'agree' ? `${node} has the same ${part} as the other nodes` : `${node} has the expected ${part}`;
  const subject = check === 'route-matrix' ? [route] : [check.replaceAll('-', ' '), route && `of ${route}`];
  return [...subject, part && `(${part})`, identity && `as ${identity}`, ...targetPhrases(testCase)].filter(Boolean).join(' ');
}
