import type { ScriptRule } from 'fake-aisbf/upstreams';
import type { StartedTcpFaultProxy } from '../components/net/wire.js';
import type { ProviderSettings } from '../components/providers/provider-settings.js';
import type { DockerHandles } from '../engines/docker/handles.js';
import type { Expected, TargetedFault } from '../faults/targeted-fault.js';
import type { ClusterDocument, LabAddresses } from '../generated-files/cluster-document.js';
import type { LabSecrets } from '../generated-files/secrets.js';
import type { LabWatchdog } from '../processes/watchdog.js';
import type { EditableValue } from '../support/edits.js';
import type { LabBalancer, LabNode, SecondMysql } from './lab-parts.js';

/** The parts of a lab that only the author of a fault needs. */
export interface LabInternals {
  /** Every token and password of the lab. */
  readonly secrets: LabSecrets;
  /** When the lab stops, this kills the processes that faults have started. Its `dir` is the lab's temporary folder. */
  readonly watchdog: LabWatchdog;
  /** The SQL that creates the nodes' tables. */
  readonly tables: string;
  /** False if a bug keeps the nodes' release from connecting to MySQL. */
  readonly canUseMysql: boolean;
  /** Starts a second, empty database server that the given node can reach. */
  secondMysql(node: LabNode, name: string): Promise<SecondMysql>;
  /** The lab's containers and networks. It is undefined if the lab runs as local processes instead of in Docker. */
  readonly docker?: DockerHandles;
  /** The content of the cluster file. Some faults edit its addresses or credentials. */
  readonly cluster: EditableValue<ClusterDocument>;
  /** The TCP proxy at the address that clients call. It leads to the balancer, through the proxies that faults have added. */
  readonly entry: StartedTcpFaultProxy;
  /** The balancer with its inner address, which leads past those proxies. The hooks of a fault get it as `lab.balancer`. */
  readonly balancer: LabBalancer;
  /** The addresses at which the variables of the cluster file say that the stores are. */
  readonly storeAddresses: EditableValue<Pick<LabAddresses, 'mysql' | 'redis'>>;
  /** Saves and restores the settings of the fake providers. */
  readonly providerSettings: Pick<ProviderSettings, 'clearRequests' | 'endDelays' | 'put' | 'save' | 'restore' | 'script'>;
  /** Sets a script like `upstreams.script`, but leaves warnings to the caller. */
  loadScript(rules: readonly ScriptRule[]): Promise<void>;
  /** The absolute path of the option `cluster`, if the lab was started with it. */
  readonly userClusterFile?: string;
  /** The faults that the lab was started with, in the given order. */
  readonly startFaults: readonly TargetedFault[];
  /** The diagnosis that each of `startFaults` should produce. Nodes and other components have their names from the cluster file. */
  readonly expected: readonly Expected[];
  /** The faults that are injected and not yet reverted, oldest first. A fault adds and removes itself. */
  readonly activeFaults: Set<TargetedFault>;
}
