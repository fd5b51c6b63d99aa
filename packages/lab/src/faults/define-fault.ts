import type { ClusterDocument } from '../files/cluster-document.js';
import type { NodeSetup } from '../files/node-files.js';
import type { Expected, Lab, Proof, TargetedFault } from '../lab.js';
import type { EngineName } from '../lab-options.js';
import type { LabSpec } from '../spec/spec.js';
import { type DrawnParameters, drawFromRanges, drawnValue, type FaultParameterRanges } from './ranges.js';

/** The kind of component that a fault is injected into. */
export type TargetKind = 'node' | 'identity' | 'user' | 'route' | 'provider' | 'environment' | 'node/provider' | 'table' | 'none';

/** The context that every hook of a fault receives: the lab, the fault's target and the values of its parameters. */
export interface Site {
  readonly lab: Lab;
  /** The fault's target, as the lab's id for it (e.g. `aisbf-3`). It is empty if the fault has no target. */
  readonly place: string;
  /** Returns the value that was chosen from one of the fault's `ranges` for this injection. */
  drawn(name: string): number;
}

/**
 * The definition of a fault: a defect that the lab can inject into a cluster, prove to be active, and revert.
 * The fault's target is the component that it is injected into, such as one node.
 * `S` is the state that the fault keeps from injection to revert, e.g. a second server.
 *
 * Injection runs `starting`, applies `setup` and `cluster`, restarts `nodes`, then runs `standing` and `started`.
 * Reverting runs `undo`, removes the changes of `setup` and `cluster`, and restarts `nodes`.
 */
export interface FaultRecord<S> {
  readonly id: string;
  /** Describes what is wrong with the cluster, in one sentence. */
  readonly title: string;
  /** The id of a similar fault. A lab setup that hides or skips the similar fault also hides or skips this fault. */
  readonly like?: string;
  /** True if the fault also works on released AISBF nodes, and not only on fake ones. */
  readonly released: boolean;
  /** The only engine that can inject the fault: `native` (local processes) or `docker`. By default both can. */
  readonly engine?: EngineName;
  /** The kind of target. */
  readonly at: TargetKind;
  /** True if diagnosing the fault takes minutes but little CPU, because most requests wait for a timeout. */
  readonly waits?: true;
  /** Parameters (sizes, limits, periods, shares) that vary between injections. The diagnosis must find the fault for any value. */
  readonly ranges?: FaultParameterRanges;
  /** Returns whether a lab has what the fault needs besides its target. By default every lab does. */
  isPossible?(spec: LabSpec): boolean;
  /** Returns the possible targets. The default is every component of the kind `at`. */
  targets?(spec: LabSpec): readonly string[];
  /** Returns the lab's ids of the nodes that must be restarted for the fault. */
  nodes?(spec: LabSpec, target: string): readonly string[];
  /** Runs before `nodes` start, and returns the fault's state. */
  starting?(context: Site): Promise<S>;
  /** Changes the configuration of each of `nodes`. `state` is the result of `starting`. */
  setup?(setup: NodeSetup, context: Site, state: S | undefined): NodeSetup;
  /** Changes the cluster file, which describes the cluster to the checker. Only credential faults use this. */
  cluster?(document: ClusterDocument, context: Site): ClusterDocument;
  /** Runs once the nodes are up, and returns the fault's state. Use it instead of `starting` if the fault needs the nodes' addresses. */
  standing?(context: Site): Promise<S>;
  /** Runs once the nodes are up. */
  started?(context: Site, state: S | undefined): Promise<void>;
  /** Reverts what `starting`, `standing` and `started` did. */
  undo?(context: Site, state: S | undefined): Promise<void>;
  /** Checks from outside whether the fault is active (`inForce`), and describes what it observed (`seen`). */
  prove(context: Site, state: S | undefined): Promise<Proof>;
  /** Returns the finding that a correct diagnosis reports. */
  expect(spec: LabSpec, target: string): Expected;
}

/** A fault as `defineFault` returns it: its `FaultRecord` with the defaults filled in. */
export interface Fault {
  readonly id: string;
  readonly title: string;
  readonly like?: string | undefined;
  readonly released: boolean;
  /** The only engine that can inject the fault, or undefined if any can. */
  readonly engine: EngineName | undefined;
  readonly at: TargetKind;
  /** True if diagnosing the fault mostly waits for timeouts. */
  readonly waits: boolean;
  /** Whether a lab has what the fault needs besides its target. */
  isPossible(spec: LabSpec): boolean;
  /** Returns the lab's ids of the possible targets, or an empty list if the fault takes none. */
  targets(spec: LabSpec): readonly string[];
  /** Returns the target to use if none is given, or undefined if the fault has none. */
  defaultTarget(spec: LabSpec): string | undefined;
  expect(spec: LabSpec, target: string): Expected;
  readonly ranges: FaultParameterRanges;
  /**
   * Binds the fault to a lab and a target, without injecting it yet. `target` is one of `targets`, or empty.
   * @param random chooses the values of `ranges`. By default each is the geometric mean of its range.
   */
  on(lab: Lab, target: string, random?: () => number): TargetedFault;
}

const TARGETS_BY_KIND: Readonly<Record<TargetKind, (spec: LabSpec) => readonly string[]>> = {
  node: (spec) => spec.nodes.map(({ id }) => id),
  identity: (spec) => spec.identities.map(({ id }) => id),
  user: (spec) => spec.identities.filter(({ kind }) => kind === 'user').map(({ id }) => id),
  route: (spec) => spec.routes.map(({ id }) => id),
  provider: (spec) => spec.providers.map(({ id }) => id),
  environment: (spec) => [spec.staging.environment],
  'node/provider': (spec) => spec.nodes.flatMap((node) => spec.providers.map((provider) => joinTarget(node.id, provider.id))),
  // A fault that targets a table lists its tables itself.
  table: () => [],
  none: () => [],
};

/** The default identity, route, provider and environment, as docs/faults.md lists them. The default node is the last one. */
const DEFAULT_TARGETS: readonly string[] = ['alice', 'chat-default', 'alpha', 'staging'];

/** Joins a node and a provider into one target. */
const joinTarget = (node: string, provider: string): string => `${node}/${provider}`;

/** Splits a target of the form `NODE/PROVIDER`. */
export function splitNodeProviderTarget(pair: string): { readonly node: string; readonly provider: string } {
  const [node = '', provider = ''] = pair.split('/');
  return { node, provider };
}

const hasDefaultProvider = (pair: string): boolean => DEFAULT_TARGETS.includes(splitNodeProviderTarget(pair).provider);

/** Returns whether `ids` contains the fault's own id or the id of its similar fault (`like`). */
export const isFaultListed = ({ id, like }: Fault, ids: readonly string[]): boolean =>
  ids.some((listed) => listed === id || listed === like);

/** Defines a fault of your own, which `lab.inject` takes in place of an id. */
export function defineFault<S = undefined>(definition: FaultRecord<S>): Fault {
  const targets = (spec: LabSpec): readonly string[] => definition.targets?.(spec) ?? TARGETS_BY_KIND[definition.at](spec);
  return {
    id: definition.id,
    title: definition.title,
    like: definition.like,
    released: definition.released,
    engine: definition.engine,
    at: definition.at,
    waits: definition.waits === true,
    ranges: definition.ranges ?? {},
    isPossible: (spec) => definition.isPossible?.(spec) ?? true,
    targets,
    defaultTarget(spec) {
      const possible = targets(spec);
      const targetKind = definition.at;
      if (targetKind === 'node') return possible.at(-1);
      if (targetKind === 'node/provider') return possible.findLast(hasDefaultProvider) ?? possible.at(-1);
      return possible.find((target) => DEFAULT_TARGETS.includes(target)) ?? possible[0];
    },
    expect: (spec, target) => definition.expect(spec, target),
    on(lab, target, random) {
      const parameterValues = drawFromRanges(definition.ranges ?? {}, random);
      const context: Site = { lab, place: target, drawn: (name) => drawnValue(parameterValues, name) };
      return bindFault(definition, context, parameterValues);
    },
  };
}

/** Binds a fault to one lab and target. The result runs the fault's hooks in order, and keeps the state between them. */
function bindFault<S>(definition: FaultRecord<S>, context: Site, parameterValues: DrawnParameters): TargetedFault {
  const { lab, place: target } = context;
  // The fault's edits of node configurations and of the cluster file are stored under this key, so that `revert` can drop them.
  const editKey = `${definition.id}:${target}`;
  const nodes = (definition.nodes?.(lab.spec, target) ?? []).map((id) => lab.node(id));
  let state: S | undefined;
  const restart = async (): Promise<void> => {
    await Promise.all(nodes.map((node) => node.restart()));
  };

  /** Runs the steps before the nodes restart. */
  async function prepare(): Promise<void> {
    lab.internals.activeFaults.add(fault);
    state = await definition.starting?.(context);
    const { setup: editNodeConfig, cluster: editClusterFile } = definition;
    if (editNodeConfig !== undefined) {
      for (const node of nodes) node.setup.put(editKey, (current) => editNodeConfig(current, context, state));
    }
    if (editClusterFile !== undefined) lab.internals.cluster.put(editKey, (current) => editClusterFile(current, context));
  }

  /** Runs the steps after the nodes have restarted. */
  async function finish(): Promise<void> {
    if (definition.standing !== undefined) state = await definition.standing(context);
    await definition.started?.(context, state);
  }

  async function revert(): Promise<void> {
    await definition.undo?.(context, state);
    for (const node of nodes) node.setup.drop(editKey);
    lab.internals.cluster.drop(editKey);
    await restart();
    state = undefined;
    lab.internals.activeFaults.delete(fault);
  }

  const fault: TargetedFault = {
    id: definition.id,
    place: target === '' ? null : target,
    drawn: parameterValues,
    expected: definition.expect(lab.spec, target),
    // The ids of the nodes that the fault restarts.
    touches: nodes.map(({ spec }) => spec.id),
    previewSetup(setup) {
      try {
        return definition.setup?.(setup, context, undefined);
      } catch {
        // The edit needs the state of an injection, such as the port of a second database.
        return undefined;
      }
    },
    prepare,
    finish,
    async inject() {
      await prepare();
      await restart();
      await finish();
    },
    prove: () => definition.prove(context, state),
    revert,
    // `heal` is another name for `revert`.
    heal: revert,
  };
  return fault;
}
