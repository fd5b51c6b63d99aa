import type { DockerHandles } from './docker/handles.js';
import type { Edits } from './edits.js';
import type { ClusterDocument } from './files/cluster-document.js';
import type { LabSecrets } from './files/secrets.js';
import type { Expected, TargetedFault } from './lab.js';
import type { LabNode, SecondMysql } from './lab-parts.js';
import type { Warden } from './process/warden.js';
import type { ProviderSettings } from './upstreams/provider-settings.js';

/** The parts of a lab that only the author of a fault needs. */
export interface LabInternals {
  /** Every token and password of the lab. */
  readonly secrets: LabSecrets;
  /** The watchdog, which kills the processes that a fault starts when the lab stops. Its `dir` is the lab's temporary folder. */
  readonly warden: Warden;
  /** The SQL that creates the tables which this lab's nodes need. */
  readonly tables: string;
  /** Starts an empty database server that the node can reach. */
  secondMysql(node: LabNode, name: string): Promise<SecondMysql>;
  /** The containers and networks. Only the docker engine has them. */
  readonly docker?: DockerHandles;
  /** The file that describes this cluster to aisbf-check, as data. Faults edit it to change addresses and credentials. */
  readonly cluster: Edits<ClusterDocument>;
  /** Saves and restores the settings of the fake providers. */
  readonly providerSettings: Pick<ProviderSettings, 'save' | 'restore'>;
  /** The faults that the lab was started with, in the given order. */
  readonly startFaults: readonly TargetedFault[];
  /** The finding that each of `startFaults` should cause, under the names that this lab's cluster file uses. */
  readonly expected: readonly Expected[];
  /** The faults that are injected and not yet reverted, oldest first. A fault adds and removes itself. */
  readonly activeFaults: Set<TargetedFault>;
}
