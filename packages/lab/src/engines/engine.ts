import type { NodeKind } from '../components/nodes/node-kind.js';
import type { LabSecrets } from '../generated-files/secrets.js';
import type { Lab, TargetedFault } from '../model/lab.js';
import type { ContainerChoices, EngineName, Undeclared } from '../model/lab-options.js';
import type { LabSpec } from '../topology/spec.js';

/** The program and arguments with which the native engine starts MySQL or Redis. */
export interface StoreServer {
  /** The path of the server program. If undefined, the installed one is used. */
  readonly program: string | undefined;
  readonly args: readonly string[];
}

/** Describes the lab that an engine should start. */
export interface LabPlan {
  /** The absolute path of the cluster file that the lab imitates. */
  readonly userClusterFile?: string;
  readonly spec: LabSpec;
  readonly secrets: LabSecrets;
  readonly nodeKind: NodeKind;
  readonly canUseMysql: boolean;
  /** The response header in which the balancer names the node that responded. By default the balancer sends no such header. */
  readonly upstreamHeader?: string;
  readonly containers?: ContainerChoices;
  readonly mysql?: StoreServer;
  readonly redis?: StoreServer;
  readonly undeclared?: readonly Undeclared[];
}

/** A lab whose stores, proxies, providers and balancer are running. The caller starts its nodes after preparing the faults. */
export interface RunningLab extends Lab {
  /** Only records which faults the lab starts with. The caller must inject them. */
  place(faults: readonly TargetedFault[]): void;
}

/** Runs a lab on this machine, either as local processes or in containers. */
export interface Engine {
  readonly name: EngineName;
  /** Returns true, or the reason why the engine cannot be used here and what to install. */
  available(choices?: ContainerChoices): Promise<true | string>;
  /** Returns the engine's name, with the versions of its images if it uses any. */
  describe(choices?: ContainerChoices): Promise<string>;
  /** Starts everything but the nodes' processes. If it fails, it first stops whatever it has started. */
  start(plan: LabPlan): Promise<RunningLab>;
}
