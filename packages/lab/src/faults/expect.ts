import type { Expected } from '../lab.js';
import { identityOf, type LabSpec, nodeOf, routeOf } from '../spec/spec.js';

/** The ids of the 4 symptoms in the troubleshooting table of AISBF's playbook, as the diagnosis reports them. */
export const symptoms = {
  everyOtherRequestFails: 'every-other-request-fails',
  changeNotVisible: 'change-not-visible',
  staleCache: 'stale-or-cross-environment-cache',
  tokenWorksHereNotThere: 'token-works-here-not-there',
} as const;

type Suspect = Expected['culprits'][number];

/** Builds the suspects that a fault expects the diagnosis to name: a kind of component (`factor`) and its name (`level`). */
export const suspect = {
  node: (spec: LabSpec, id: string): Suspect => ({ factor: 'node', level: nodeOf(spec, id).name }),
  identity: (spec: LabSpec, id: string): Suspect => ({ factor: 'identity', level: identityOf(spec, id).name }),
  route: (spec: LabSpec, id: string): Suspect => ({ factor: 'route', level: routeOf(spec, id).name }),
  provider: (id: string): Suspect => ({ factor: 'provider', level: id }),
  balancer: { factor: 'entry', level: 'balancer' },
  environment: (name: string): Suspect => ({ factor: 'environment', level: name }),
  store: (level: 'mysql' | 'redis'): Suspect => ({ factor: 'store', level }),
  setting: (key: string): Suspect => ({ factor: 'setting', level: key }),
  everything: { factor: 'everything', level: '*' },
} as const;

/**
 * Describes the finding that a fault must cause, with exit code 1.
 * @param symptom one of `symptoms`, or null if none applies
 * @param layer the layer of the cluster that is at fault, e.g. `database`
 * @param fix the kind of fix that is needed, e.g. `credentials`
 */
export function expectedFinding(symptom: string | null, layer: string, fix: string, ...culprits: readonly Suspect[]): Expected {
  return { symptom, layer, culprits, fix, exitCode: 1 };
}

/** Like `expected`, but for a warning, which leaves the exit code at 0. */
export function expectedWarning(symptom: string | null, layer: string, fix: string, ...culprits: readonly Suspect[]): Expected {
  return { symptom, layer, culprits, fix, exitCode: 0 };
}
