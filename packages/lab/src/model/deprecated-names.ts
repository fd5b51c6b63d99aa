import { omitUndefined } from '../support/omit-undefined.js';
import type { LabInternals } from './lab-internals.js';

/** The properties that earlier versions had directly on the `Lab` object. They are kept as aliases of the fields of `lab.internals`. */
export interface DeprecatedNames {
  /** @deprecated Use `lab.token(identity)`, or `lab.internals.secrets`. */
  readonly secrets: LabInternals['secrets'];
  /** @deprecated Use `lab.internals.warden`, the watchdog process that cleans up after the lab. */
  readonly warden: LabInternals['warden'];
  /** @deprecated Use `lab.internals.tables`. */
  readonly tables: LabInternals['tables'];
  /** @deprecated Use `lab.internals.secondMysql`. */
  readonly secondMysql: LabInternals['secondMysql'];
  /** @deprecated Use `lab.internals.docker`. */
  readonly docker?: NonNullable<LabInternals['docker']>;
  /** @deprecated Use `lab.internals.cluster`. */
  readonly cluster: LabInternals['cluster'];
  /** @deprecated Use `lab.revert()` to revert the faults, or `lab.internals.startFaults` to list them. */
  readonly faults: LabInternals['startFaults'];
  /** @deprecated Use `lab.internals.expected`. */
  readonly expected: LabInternals['expected'];
}

export function deprecatedNames(internals: LabInternals): DeprecatedNames {
  const { secrets, warden, tables, secondMysql, docker, cluster, startFaults, expected } = internals;
  return { secrets, warden, tables, secondMysql, ...omitUndefined({ docker }), cluster, faults: startFaults, expected };
}
