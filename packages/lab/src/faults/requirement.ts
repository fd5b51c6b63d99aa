import type { LabSpec } from '../topology/spec.js';

/** Why a lab cannot show a fault. It is printed as `Failed to inject ID: WHY. Please ADVICE.` */
export interface Refusal {
  readonly why: string;
  readonly advice: string;
}

/** Returns what a lab lacks for a fault at this target, or undefined if it lacks nothing. The target is empty if the fault takes none. */
export type Requirement = (labSpec: LabSpec, target: string) => Refusal | undefined;

/** Splits a target of the form `NODE/PROVIDER`. */
export function splitNodeProviderTarget(pair: string): { readonly node: string; readonly provider: string } {
  const [node = '', ...provider] = pair.split('/');
  return { node, provider: provider.join('/') };
}
