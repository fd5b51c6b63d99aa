import { omit, once, pick } from 'es-toolkit';
import type { Cluster } from '../../../src/cluster-file/cluster.js';
import type { FindingId } from '../../../src/diagnose/findings/catalogue.js';
import type { Finding } from '../../../src/model/finding.js';
import { checksNamed } from '../checks-named.js';
import { type Diagnosed, diagnosed, diagnosedRerun } from '../diagnosed.js';
import type { Edit } from '../edits.js';
import { healthy, stored } from '../records.js';

/** A test of the diagnosis: a stored or edited run with one root cause, and the finding that is expected for it. */
export interface Scenario {
  readonly title: string;
  /** The name of the stored record. The default is the healthy lab. */
  readonly record?: string;
  /** The only expected finding, as `id: factor level, factor level`. It uses the lab's usual names, even if the record has random ones. */
  readonly says: `${FindingId}: ${string}`;
  readonly attribution?: Finding['attribution'];
  /** The test cases that the finding should explain, but does not. Each is a known defect of the diagnosis. */
  readonly unexplained?: readonly string[];
  /** Diagnoses the run. The result is cached for all tests. */
  readonly run: () => Diagnosed;
}

/** Builds a scenario from an unedited record in `fixtures/corpus`. */
export const recorded = (name: string, says: Scenario['says'], attribution?: Finding['attribution']): Scenario => ({
  title: name,
  record: name,
  says,
  ...(attribution && { attribution }),
  run: () => diagnosed(stored(name)),
});

export interface Changes {
  /** The name of a stored record. The default is the healthy lab. */
  readonly record?: string;
  /** The ids of the checks to run. The default is all. */
  readonly checks?: readonly string[];
  /** Replaces keys of the recorded cluster file. */
  readonly cluster?: (declared: Cluster) => Partial<Cluster>;
  /** Removes keys from the recorded cluster file. */
  readonly undeclared?: readonly ('release' | 'entry' | 'mysql' | 'redis')[];
  readonly edits?: readonly Edit[];
}

export function diagnosedWith({ record: name, checks, cluster, undeclared = [], edits = [] }: Changes): Diagnosed {
  const { started, ...events } = name === undefined ? healthy() : stored(name);
  const record = { ...events, started: { ...started, cluster: omit(started.cluster, undeclared) } };
  return diagnosedRerun({
    record,
    edits,
    ...(checks && { checks: checksNamed(...checks) }),
    ...(cluster && { cluster: cluster(record.started.cluster) }),
  });
}

/** Builds a scenario that has no record of its own, by editing the responses or the cluster file of a stored one. */
export const edited = (
  title: string,
  says: Scenario['says'],
  changes: Changes & Pick<Scenario, 'attribution' | 'unexplained'>,
): Scenario => ({ title, says, ...pick(changes, ['record', 'attribution', 'unexplained']), run: once(() => diagnosedWith(changes)) });
