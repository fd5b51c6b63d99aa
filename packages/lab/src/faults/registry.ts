import type { FaultRequest } from '../model/lab-options.js';
import type { LabSpec } from '../topology/spec.js';
import { containerFaults } from './catalogue/containers/registry.js';
import type { Fault } from './define-fault.js';
import { faultList } from './fault-list.js';

/** All faults that need no containers, in the order of docs/reference/faults.md. */
export const allFaults: readonly Fault[] = faultList;

export const knownFaults: readonly Fault[] = [...allFaults, ...containerFaults];

/** A fault that takes no target has a single entry. */
export function faultTargets(fault: Fault, spec: LabSpec): readonly FaultRequest[] {
  const targets = fault.targets(spec);
  return targets.length === 0 ? [{ id: fault.id }] : targets.map((target) => ({ id: fault.id, place: target }));
}
