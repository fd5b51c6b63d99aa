import type { LabContract, NodeKindName } from '../../model/lab-options.js';
import type { LabChildProcess } from '../../processes/child.js';
import type { LabWatchdog } from '../../processes/watchdog.js';
import type { LabSpec } from '../../topology/spec.js';
import type { Mariadb } from '../stores/mariadb.js';

/** The settings for starting a node's process, apart from the files in its home directory. */
export interface NodeStart {
  readonly id: string;
  readonly home: string;
  readonly port: number;
  readonly contract: LabContract;
  readonly release: string;
  readonly quirks: readonly string[];
  /** The number of processes that serve a fake node's port. The default is 1. */
  readonly workers?: number | undefined;
  /** The node's HTTP forward proxy. */
  readonly proxy: string;
  readonly watchdog: LabWatchdog;
}

export type ContainerNodeStart = Omit<NodeStart, 'watchdog' | 'proxy' | 'workers'>;

export interface ContainerLaunch {
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The host paths to mount, read-only and at the same paths. */
  readonly mounts: readonly string[];
  readonly workingDir?: string;
  readonly readyTimeoutMs: number;
}

/** Starts one kind of node: this project's fake, or real AISBF. Both kinds read the same configuration files. */
export interface NodeKind {
  readonly name: NodeKindName;
  /** Returns true, or the reason why such nodes cannot be started here and what to do about it. */
  available(spec: Pick<LabSpec, 'contract' | 'release'>): Promise<true | string>;
  /** Returns SQL that fills an empty schema with the tables and rows that a node creates at its first start. */
  tables(spec: LabSpec, server: Mariadb, watchdog: LabWatchdog): Promise<string>;
  /** Starts a node as a local process, and resolves once `GET /` succeeds. */
  start(node: NodeStart): Promise<LabChildProcess>;
  /** The image for the nodes' containers: `node` (Node.js) or `aisbf` (Python). */
  readonly imageRole: 'node' | 'aisbf';
  contained(node: ContainerNodeStart): Promise<ContainerLaunch>;
}
