import type { Cluster } from 'aisbf-check';
import type { LabOptions } from '../lab-options.js';
import { declaredShape } from './declared-shape.js';
import { expectedAnswers } from './expected-answers.js';

export interface PlannedLab {
  readonly options: LabOptions;
  /** What the cluster file does not say and the lab makes up or leaves out, for a person. */
  readonly madeUp: readonly string[];
}

/** The lab in which a cluster's routes and specs can pass. */
export function planLabFor(cluster: Cluster): PlannedLab {
  const { spec, undeclared, upstreamHeader, madeUp } = declaredShape(cluster);
  return { options: { shape: { spec, undeclared }, upstreamHeader, script: expectedAnswers(cluster) }, madeUp };
}
