import type { Cluster } from '../cluster-file/cluster.js';
import { oncePer } from '../model/once.js';
import { SPECS_CHECK, type Spec } from '../model/spec.js';
import type { TestCase } from '../model/test-case.js';

const specsByName = oncePer(({ specs = [] }: Cluster) => new Map(specs.map((spec) => [spec.name, spec])));

/** Returns the spec that a test case belongs to, or undefined for a test case of another check. */
export const specOf = (cluster: Cluster, { check, part = '' }: TestCase): Spec | undefined =>
  check === SPECS_CHECK ? specsByName(cluster).get(part) : undefined;
