import { omit, once, pick } from 'es-toolkit';
import type { Cluster } from '../../../src/cluster-file/cluster.js';
import type { FindingId } from '../../../src/diagnose/findings/catalogue.js';
import type { Finding } from '../../../src/model/finding.js';
import { checksNamed } from '../checks-named.js';
import { type Diagnosed, diagnosed, diagnosedRerun } from '../diagnosed.js';
import type { Edit } from '../edits.js';
import { healthy, stored } from '../records.js';

/** A run with one root cause. */
export interface Scenario {
  readonly title: string;
  /** Its only finding, as `id: factor level, factor level`. */
  readonly says: `${FindingId}: ${string}`;
  readonly attribution?: Finding['attribution'];
  /** Test cases that did not pass and that the finding should explain, but does not: a defect of the diagnosis. */
  readonly unexplained?: readonly string[];
  /** Judged once, for all tests that look at it. */
  readonly run: () => Diagnosed;
}

/** A record of the corpus as it stands. */
export const recorded = (name: string, says: Scenario['says'], attribution?: Finding['attribution']): Scenario => ({
  title: name,
  says,
  ...(attribution && { attribution }),
  run: () => diagnosed(stored(name)),
});

export interface Changes {
  /** Name of a record of the corpus; default: the healthy lab. */
  readonly record?: string;
  /** Ids; default: all. */
  readonly checks?: readonly string[];
  /** What the cluster file says otherwise. */
  readonly cluster?: (declared: Cluster) => Partial<Cluster>;
  /** What it leaves out. */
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

/** What the corpus has no record of: other responses, or another cluster file. */
export const edited = (
  title: string,
  says: Scenario['says'],
  changes: Changes & Pick<Scenario, 'attribution' | 'unexplained'>,
): Scenario => ({ title, says, ...pick(changes, ['attribution', 'unexplained']), run: once(() => diagnosedWith(changes)) });
