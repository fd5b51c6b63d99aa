import type { Cluster } from '../../cluster-file/cluster.js';
import { NOBODY, SPECS_CHECK, type Spec } from '../../model/spec.js';
import type { TestCase } from '../../model/test-case.js';

const placeOf = ({ node, entry }: TestCase): readonly string[] => [
  ...(node === undefined ? [] : [`on ${node}`]),
  ...(entry === 'balancer' ? ['through the balancer'] : []),
];

/** The name of a test below the name of its spec: `on aisbf-1`, `as shop through the balancer`. */
export function specTestName(testCase: TestCase, { identities }: Pick<Spec, 'identities'>): string {
  const identity = identities.length > 1 ? [`as ${testCase.identity ?? NOBODY}`] : [];
  return [...identity, ...placeOf(testCase)].join(' ') || 'in the stores';
}

/** The name of a test case for people: `chat-default as admin on aisbf-3`, `shared cache (read) on aisbf-1`. */
export function sentenceOf(testCase: TestCase, cluster: Cluster): string {
  const { check, node, identity, route, part } = testCase;
  const spec = check === SPECS_CHECK ? cluster.specs?.find(({ name }) => name === part) : undefined;
  if (spec !== undefined) return `${spec.name} ${specTestName(testCase, spec)}`;
  const item = check === 'consistency' ? cluster.consistency.find(({ id }) => id === part) : undefined;
  if (item !== undefined && node !== undefined)
    return item.expect === 'agree' ? `${node} has the same ${part} as the other nodes` : `${node} has the expected ${part}`;
  const subject = check === 'route-matrix' ? [route] : [check.replaceAll('-', ' '), route && `of ${route}`];
  return [...subject, part && `(${part})`, identity && `as ${identity}`, ...placeOf(testCase)].filter(Boolean).join(' ');
}
