import { plural } from 'aisbf-check/commands';
import type { LabOptions } from '../../packages/lab/src/model/lab-options.js';

/** A custom size for a lab: the number of nodes, and the ids of the default identities and routes to keep. */
export type LabSize = Required<Pick<LabOptions, 'nodes' | 'contract' | 'identities' | 'routes'>>;

export interface FaultCase {
  readonly id: string;
  /** The target's id. It is empty if the fault takes no target. */
  readonly place: string;
  /** The seed for the fault's numeric parameters, such as a delay. Without a seed, each is the middle of its range. */
  readonly seed?: number;
  /** If set, the case gets its own lab of this size instead of the shared default lab. */
  readonly size?: LabSize;
}

/** A case without a fault, which tests for false positives. */
export interface HealthyCase {
  readonly options: LabSize;
}

export interface FaultOutcome extends FaultCase {
  /** Whether the fault was proven to have taken effect. */
  readonly inForce: boolean;
  /** Whether there was any finding. */
  readonly detected: boolean;
  /** Whether a finding names exactly the expected suspects. */
  readonly culprit: boolean;
  // The next 3 fields judge the finding that has the expected suspects. If there is no such finding, they judge the first finding.
  /** Whether the finding names the expected part of the system. */
  readonly layer: boolean;
  /** Whether the finding names the expected kind of repair. */
  readonly fix: boolean;
  /** Whether the finding names the expected symptom. */
  readonly symptom: boolean;
  /** Whether the run had the expected exit code. */
  readonly exitCode: boolean;
  /** The number of false positives: findings other than the correct one. */
  readonly falseBlame: number;
  /** Whether the fault was gone after the revert. */
  readonly healed: boolean;
  /** The values chosen for the fault's numeric parameters. */
  readonly drawn: Readonly<Record<string, number>>;
  /** The titles of the findings. */
  readonly found: readonly string[];
  /** The error, if the case could not be run. Such a case does not pass. */
  readonly failed: string | null;
  readonly seconds: number;
}

export interface HealthyOutcome extends HealthyCase {
  /** The titles of the findings, all of which are false positives. */
  readonly falseAlarms: readonly string[];
  readonly exitCode: number | null;
  /** The error, if the case could not be run. */
  readonly failed: string | null;
  readonly seconds: number;
}

export function isFaultCasePassed(outcome: FaultOutcome): boolean {
  const { inForce, detected, culprit, layer, fix, symptom, exitCode } = outcome;
  const isDiagnosedCorrectly = [detected, culprit, layer, fix, symptom, exitCode].every(Boolean);
  return inForce && isDiagnosedCorrectly && outcome.falseBlame === 0 && outcome.healed;
}

export const isHealthyCasePassed = ({ falseAlarms, failed }: HealthyOutcome): boolean => failed === null && falseAlarms.length === 0;

export const sizeText = ({ nodes, identities, routes }: LabSize): string =>
  `${plural(nodes, 'node')}, ${identities.length} ${identities.length === 1 ? 'identity' : 'identities'}, ${plural(routes.length, 'route')}`;

export function caseName({ id, place, drawn, size }: Pick<FaultOutcome, 'id' | 'place' | 'drawn' | 'size'>): string {
  const details = Object.entries(drawn).map(([name, value]) => `${name} ${Number(value.toPrecision(3))}`);
  if (size !== undefined) details.push(sizeText(size));
  const faultName = place === '' ? id : `${id}:${place}`;
  return details.length === 0 ? faultName : `${faultName} [${details.join(', ')}]`;
}
