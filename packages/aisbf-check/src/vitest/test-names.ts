import type { Cluster } from '../cluster-file/cluster.js';
import type { Check } from '../engine/check.js';
import { NOBODY, SPECS_CHECK, type Spec } from '../model/spec.js';
import type { TestCase } from '../model/test-case.js';
import { terminalText } from '../report/terminal-text.js';

const targetPhrases = ({ node, entry }: TestCase): readonly string[] => [
  ...(node === undefined ? [] : [`on ${node}`]),
  ...(entry === 'balancer' ? ['through the balancer'] : []),
];

export type NamedSpec = Pick<Spec, 'identities'> & Partial<Pick<Spec, 'steps'>>;

export function specTestName(test: TestCase, { identities, steps }: NamedSpec): string {
  if (steps?.length === 0) return 'holds a spec';
  const identity = identities.length > 1 ? [`as ${test.identity ?? NOBODY}`] : [];
  return [...identity, ...targetPhrases(test)].join(' ') || 'in the stores';
}

export const fullTestName = (specName: string, testName: string): string => `${specName} > ${testName}`;

export const checkTestName = ({ id, title }: Check): string => terminalText(`check ${id}: ${title}`);

export function readableCaseName(test: TestCase, cluster: Cluster): string {
  const { check, node, identity, route, part } = test;
  const spec = check === SPECS_CHECK ? cluster.specs?.find(({ name }) => name === part) : undefined;
  if (spec !== undefined) return `${spec.name} ${specTestName(test, spec)}`;
  const consistencyItem = check === 'consistency' ? cluster.consistency.find(({ id }) => id === part) : undefined;
  if (consistencyItem !== undefined && node !== undefined)
    return consistencyItem.expect === 'agree' ? `${node} has the same ${part} as the other nodes` : `${node} has the expected ${part}`;
  const leadingWords = check === 'route-matrix' ? [route] : [check.replaceAll('-', ' '), route && `of ${route}`];
  const words = [...leadingWords, part && `(${part})`, identity && `as ${identity}`, ...targetPhrases(test)];
  return words.filter(Boolean).join(' ');
}
