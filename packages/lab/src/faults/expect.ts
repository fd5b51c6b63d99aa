import type { Expected } from '../model/lab.js';
import { identityOf, type LabSpec, nodeOf, routeOf } from '../topology/spec.js';

/** The ids of the 4 symptoms in the troubleshooting table of AISBF's playbook, as the diagnosis reports them. */
export const symptoms = {
  everyOtherRequestFails: 'every-other-request-fails',
  changeNotVisible: 'change-not-visible',
  staleCache: 'stale-or-cross-environment-cache',
  tokenWorksHereNotThere: 'token-works-here-not-there',
} as const;

export type Suspect = Expected['culprits'][number];

/** Builds suspects. Nodes, identities and routes are given by their id in the lab, and reported by their name in the cluster file. */
export const suspect = {
  node: (labSpec: LabSpec, id: string): Suspect => ({ factor: 'node', level: nodeOf(labSpec, id).name }),
  identity: (labSpec: LabSpec, id: string): Suspect => ({ factor: 'identity', level: identityOf(labSpec, id).name }),
  route: (labSpec: LabSpec, id: string): Suspect => ({ factor: 'route', level: routeOf(labSpec, id).name }),
  provider: (id: string): Suspect => ({ factor: 'provider', level: id }),
  balancer: { factor: 'entry', level: 'balancer' },
  environment: (name: string): Suspect => ({ factor: 'environment', level: name }),
  store: (name: 'mysql' | 'redis'): Suspect => ({ factor: 'store', level: name }),
  setting: (key: string): Suspect => ({ factor: 'setting', level: key }),
  /** The cluster as a whole, for a fault that affects all requests alike. */
  wholeCluster: { factor: 'everything', level: '*' },
} as const;

interface FindingFields {
  /** One of `symptoms`. Omit it if none applies. */
  readonly symptom?: string | undefined;
  /** The layer of the cluster that is at fault, e.g. `database`. */
  readonly faultyLayer: string;
  /** What must be changed to fix the fault, e.g. `credentials`. */
  readonly fixCategory: string;
  readonly suspects: readonly Suspect[];
}

/** Describes the finding that a fault must cause. It makes the diagnosis exit with code 1. */
export function expectedFinding({ symptom, faultyLayer, fixCategory, suspects }: FindingFields): Expected {
  return { symptom: symptom ?? null, layer: faultyLayer, culprits: suspects, fix: fixCategory, exitCode: 1 };
}

/** Like `expectedFinding`, but for a warning, which leaves the exit code at 0. */
export function expectedWarning(fields: FindingFields): Expected {
  return { ...expectedFinding(fields), exitCode: 0 };
}
