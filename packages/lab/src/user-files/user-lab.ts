import type { Cluster } from 'aisbf-check';
import type { LabOptions } from '../lab-options.js';
import { labShapeFromClusterFile } from './declared-shape.js';
import { expectedResponses } from './expected-responses.js';

export interface PlannedLab {
  readonly options: LabOptions;
  /** Notes for the user on what the lab had to invent or omit. */
  readonly madeUp: readonly string[];
}

/** Plans a lab that imitates a user's cluster, so that the user's routes and specs (test scenarios) can pass there. */
export function planLabFor(cluster: Cluster): PlannedLab {
  // `spec` describes the lab's nodes, users and providers.
  // `undeclared` lists the components that the user's cluster file omits. The lab's cluster file omits them too.
  const { spec, undeclared, upstreamHeader, madeUp: notes } = labShapeFromClusterFile(cluster);
  const providerScript = expectedResponses(cluster);
  return { options: { shape: { spec, undeclared }, upstreamHeader, script: providerScript }, madeUp: notes };
}
