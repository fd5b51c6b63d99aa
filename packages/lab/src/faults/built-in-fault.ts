import type { ClusterDocument } from '../files/cluster-document.js';
import type { NodeSetup } from '../files/node-files.js';
import type { Expected, Lab } from '../lab.js';
import type { EngineName } from '../lab-options.js';
import { omitUndefined } from '../omit-undefined.js';
import type { LabSpec } from '../spec/spec.js';
import { defineFault, type Fault, type Site, type TargetKind } from './define-fault.js';
import type { FaultParameterRanges } from './ranges.js';

// A fault is a defect that the lab can inject into a cluster, prove to be active, and revert. The lab's own faults are defined with
// `defineBuiltInFault`. It only translates descriptive keys, one to one, into the short keys of the public `defineFault`.

/** What every hook of a fault receives. */
export interface FaultContext {
  readonly lab: Lab;
  /** The id of the component that the fault is injected into, e.g. the node `aisbf-3`. It is empty if the fault has no target. */
  readonly target: string;
  /** Returns the value that one of the `randomParameters` has in this injection. */
  parameter(name: string): number;
}

/** The result of testing from outside whether a fault is active. */
export interface FaultEvidence {
  readonly isActive: boolean;
  /** What the test observed, for error messages. */
  readonly observed: string;
}

type ParameterRanges = Readonly<Record<string, { readonly min: number; readonly max: number }>>;

/**
 * The definition of a fault. The injection hooks are listed in the order in which they run. `State` is what the fault keeps from its
 * injection until it is reverted, e.g. a proxy that it started. Hooks get undefined as the state while the fault is not injected.
 */
export interface BuiltInFault<State> {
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
  /** Numbers that vary between injections, such as a delay. Each `max` is at least 4 times its `min`. */
  readonly randomParameters?: ParameterRanges;
  /** Returns whether a lab has what the fault needs besides its target. By default every lab does. */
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

/** Converts the context of a public hook (a `Site`) into a `FaultContext`. */
const toContext = (site: Site): FaultContext => ({ lab: site.lab, target: site.place, parameter: (name) => site.drawn(name) });

function toRanges(parameters: ParameterRanges): FaultParameterRanges {
  return Object.fromEntries(Object.entries(parameters).map(([name, { min, max }]) => [name, [min, max]]));
}

/** Defines one of the lab's own faults. */
export function defineBuiltInFault<State = void>(fault: BuiltInFault<State>): Fault {
  const { injectBeforeNodesStart, editNodeConfig, editClusterFile, injectAndReturnState, injectAfterNodesStart, revert } = fault;
  // The keys on the left are the public names of `defineFault`. A field that the fault lacks is left out.
  const optionalFields = omitUndefined({
    like: fault.similarToFault,
    engine: fault.requiresLabEngine,
    waits: fault.slowToDiagnose,
    isPossible: fault.isPossible,
    targets: fault.possibleTargets,
    nodes: fault.nodesToRestart,
    starting: injectBeforeNodesStart && ((site: Site) => injectBeforeNodesStart(toContext(site))),
    setup: editNodeConfig && ((config: NodeSetup, site: Site, state?: State) => editNodeConfig(config, toContext(site), state)),
    cluster: editClusterFile && ((clusterFile: ClusterDocument, site: Site) => editClusterFile(clusterFile, toContext(site))),
    standing: injectAndReturnState && ((site: Site) => injectAndReturnState(toContext(site))),
    started: injectAfterNodesStart && ((site: Site, state?: State) => injectAfterNodesStart(toContext(site), state)),
    undo: revert && ((site: Site, state?: State) => revert(toContext(site), state)),
  });
  return defineFault<State>({
    id: fault.id,
    title: fault.title,
    released: fault.worksOnRealNodes,
    at: fault.targetKind,
    ranges: toRanges(fault.randomParameters ?? {}),
    ...optionalFields,
    async prove(site, state) {
      const { isActive, observed } = await fault.proveActive(toContext(site), state);
      return { inForce: isActive, seen: observed };
    },
    expect: fault.expectedDiagnosis,
  });
}
