import type { Cluster } from '../cluster-file/cluster.js';
import { memoizePerObject } from '../model/once.js';
import { SPECS_CHECK, type Spec } from '../model/spec.js';
import type { TestCase } from '../model/test-case.js';

const specsByName = memoizePerObject(({ specs = [] }: Cluster) => new Map(specs.map((spec) => [spec.name, spec])));

export const specOf = (cluster: Cluster, { check, part = '' }: TestCase): Spec | undefined =>
  check === SPECS_CHECK ? specsByName(cluster).get(part) : undefined;

export function capturesSecret(cluster: Cluster, test: TestCase): boolean {
  const { steps = [], cleanup = [] } = specOf(cluster, test) ?? {};
  return [...steps, ...cleanup].some(({ captures }) => captures.some(({ isSecret }) => isSecret));
}
