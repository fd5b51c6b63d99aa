import type { ClusterDocument } from '../generated-files/cluster-document.js';
import type { NodeSetup } from '../generated-files/node-files.js';
import type { Expected, Lab } from '../model/lab.js';
import type { EngineName } from '../model/lab-options.js';
import type { LabSpec } from '../topology/spec.js';
import type { Requirement } from './requirement.js';
import type { TargetKind } from './target-kind.js';

export type { TargetKind };

/** What every hook of a fault receives. */
export interface FaultContext {
  /** Here, unlike in a test, `lab.balancer.url` leads past the proxies that faults have put in front of the balancer. */
  readonly lab: Lab;
  /** The id of the component that the fault is injected into, e.g. the node `aisbf-3`. It is empty if the fault has no target. */
  readonly target: string;
  /** Returns the value that one of the fault's parameters has in this injection. */
  parameter(name: string): number;
}

/** The result of testing from outside whether a fault is active. */
export interface FaultEvidence {
  readonly isActive: boolean;
  /** What the test observed, for error messages. */
  readonly observed: string;
}

export interface ParameterRange {
  readonly min: number;
  readonly max: number;
  /** True if a test may choose only whole numbers. A random value may still have a fraction, which the fault must round. */
  readonly integer?: boolean;
}

export type ParameterRanges = Readonly<Record<string, ParameterRange>>;

/**
 * A fault is a defect that the lab can inject into a cluster, prove to be active, and revert.
 *
 * The injection hooks are listed in the order in which they run. `State` is what the fault keeps from its
 * injection until it is reverted, e.g. a proxy that it started. Hooks get undefined as the state while the fault is not injected.
 */
export interface FaultDefinition<State> {
  readonly id: string;
  /** Describes what is wrong with the cluster, in one sentence. */
  readonly title: string;
  /** The id of a similar fault. A lab setup that hides or skips the similar fault also hides or skips this fault. */
  readonly similarToFault?: string;
  /** True if the fault also works on nodes that run released AISBF, and not only on fake ones. */
  readonly worksOnRealNodes: boolean;
  /** Set it if the fault works only in a lab of local processes (`native`), or only in containers (`docker`). */
  readonly requiresLabEngine?: EngineName;
  /** The kind of component that the fault is injected into, or `none` if there is nothing to choose. */
  readonly targetKind: TargetKind;
  /** True if diagnosing the fault takes minutes but little CPU, because most requests wait for a timeout. */
  readonly slowToDiagnose?: true;
  /** Numbers that vary between injections, such as a delay, and that a test may choose. Each `max` is at least 4 times its `min`. */
  readonly randomParameters?: ParameterRanges;
  /** Returns the values of parameters that are never random. Their ranges come from `allowedParameters`. */
  readonly defaultParameters?: (labSpec: LabSpec) => Readonly<Record<string, number>>;
  /** Returns the ranges that a test may choose from, where they differ from the random ones. The proof must work with each value. */
  readonly allowedParameters?: (labSpec: LabSpec, target: string) => ParameterRanges;
  /** A lab that lacks one of these requirements, such as `needs.authentication`, refuses the fault and says why. */
  readonly requires?: readonly Requirement[];
  /** Like `requires`, but the refusal gives no reason. */
  readonly isPossible?: (labSpec: LabSpec) => boolean;
  /** Returns the ids of the possible targets. The default is every component of the `targetKind`. */
  readonly possibleTargets?: (labSpec: LabSpec) => readonly string[];
  /** Returns the ids of the nodes that restart when the fault is injected, and again when it is reverted. */
  readonly nodesToRestart?: (labSpec: LabSpec, target: string) => readonly string[];
  /** Runs before the nodes start or restart, and may return the state. */
  readonly injectBeforeNodesStart?: (context: FaultContext) => Promise<State>;
  /** Changes the configuration of each of the `nodesToRestart`. The change is dropped when the fault is reverted. */
  readonly editNodeConfig?: (config: NodeSetup, context: FaultContext, state: State | undefined) => NodeSetup;
  /** Changes the cluster file, which describes the cluster to the checker. The change is dropped when the fault is reverted. */
  readonly editClusterFile?: (clusterFile: ClusterDocument, context: FaultContext) => ClusterDocument;
  /** Runs once the nodes are up, and returns the state. */
  readonly injectAndReturnState?: (context: FaultContext) => Promise<State>;
  /** Runs once the nodes are up, as the last step of the injection. */
  readonly injectAfterNodesStart?: (context: FaultContext, state: State | undefined) => Promise<void>;
  /** Undoes what the `inject...` hooks did. */
  readonly revert?: (context: FaultContext, state: State | undefined) => Promise<void>;
  /** Tests whether the fault is active, without relying on the checker. */
  readonly proveActive: (context: FaultContext, state: State | undefined) => Promise<FaultEvidence>;
  /** Returns the finding that a correct diagnosis reports. */
  readonly expectedDiagnosis: (labSpec: LabSpec, target: string) => Expected;
}
