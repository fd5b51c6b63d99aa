import type { Finding } from 'aisbf-check';
import { componentsOf } from '../score/judge-component.js';
import type { InForce } from './stored.js';

/** This finding only reports what the cluster file lacks. It suspects no component. */
const COVERAGE_FINDING = 'coverage-too-small';

/** Compares findings with the injected faults by component, not by finding id. Returns one line for each missed fault and each false positive. */
export function errorsIn(findings: readonly Finding[], faults: readonly InForce[]): readonly string[] {
  const accusing = findings.filter(({ id }) => id !== COVERAGE_FINDING);
  const accused = accusing.map(({ culprits, layer }) => componentsOf(culprits, layer));
  const faulty = new Set(faults.flatMap(({ components }) => components));
  const missed = faults.filter(({ components }) => !accused.some((names) => components.every((name) => names.includes(name))));
  const innocent = [...new Set(accused.flat())].filter((name) => !faulty.has(name));
  const alarms = faults.length > 0 ? [] : accusing.filter(({ culprits }) => culprits.length === 0);
  // A second finding for one fault sends its reader to a second repair, even if it names the same component.
  const hasSurplus = faults.length > 0 && accusing.length > faults.length;
  return [
    ...missed.map(({ id, components }) => `misses ${id} of ${components.join(' and ')}`),
    ...innocent.toSorted().map((name) => `accuses ${name}`),
    ...alarms.map(({ id }) => `reports ${id} in a healthy cluster`),
    ...(hasSurplus ? ['reports more findings than faults'] : []),
  ];
}
