import type { Cluster } from '../cluster-file/cluster.js';
import type { Contract } from '../contracts/contract.js';
import { contractFor } from '../contracts/registry.js';
import type { Check } from '../engine/check.js';
import { omitUndefined } from '../model/omit-undefined.js';
import type { Narrowed } from '../record/scope-of-run.js';
import { declaredContract } from '../runner/detect-contract.js';
import { type RunChecksOptions, selectionOf } from './run-checks.js';

/** The checks, nodes, routes, identities and specs that a run is limited to, in the form that `runChecks` takes. */
export interface Selected
  extends Pick<RunChecksOptions, 'skipped' | 'namedChecks' | 'nodes' | 'routes' | 'identities' | 'specs' | 'quick'> {
  readonly checks: readonly Check[];
}

export const idsOf = (things: readonly { readonly id: string }[]): readonly string[] => things.map(({ id }) => id);

/** With `contract: auto`, the run detects the contract later, so every detectable contract is possible. */
export function possibleContracts(cluster: Cluster): readonly Contract[] {
  const declared = declaredContract(cluster);
  if (declared !== undefined) return [declared.contract];
  const ids = cluster.contract === 'auto' ? (['aisbf-0.99', 'playbook'] as const) : [cluster.contract];
  return ids.map((id) => contractFor(id, cluster.release));
}

/** Returns the selection and the vantage point in the form that a run record stores. */
export function narrowedBy(selected: Selected, vantage: string | undefined): Narrowed {
  const selection = selectionOf(selected);
  return omitUndefined({ selection, vantage, quick: selected.quick });
}
