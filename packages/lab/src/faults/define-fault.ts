import type { ClusterDocument } from '../files/cluster-document.js';
import type { NodeSetup } from '../files/node-files.js';
import type { Expected, Lab, Proof, TargetedFault } from '../lab.js';
import type { EngineName } from '../lab-options.js';
import type { LabSpec } from '../spec/spec.js';
import { type Drawn, drawnFrom, drawnValue, type Ranges } from './ranges.js';

export type TargetKind = 'node' | 'identity' | 'user' | 'route' | 'provider' | 'environment' | 'node/provider' | 'table' | 'none';

/** A lab and where in it the fault stands. */
export interface Site {
  readonly lab: Lab;
  /** Canonical; empty where the fault has no target. */
  readonly place: string;
  /** The value of one of the record's `ranges` for this injection. */
  drawn(name: string): number;
}

/**
 * A fault as its file writes it. `S` is what it keeps between being brought about and being healed, e.g. a second server.
 * Order: `starting`, the edits, the start of `nodes`, `standing`, `started`; healing is `undo`, the edits taken back, a restart of `nodes`.
 */
export interface FaultRecord<S> {
  readonly id: string;
  /** A sentence about the sick cluster. */
  readonly title: string;
  /** The id of a fault that is injected and hidden in the same ways: what variations say of that one holds for this one. */
  readonly like?: string;
  /** True: released nodes can be brought to show it too. */
  readonly released: boolean;
  /** The only engine that gives it; left out: any. */
  readonly engine?: EngineName;
  readonly at: TargetKind;
  /** True: a diagnosis of it takes minutes and hardly any work, since most requests wait for what does not respond. */
  readonly waits?: true;
  /** Sizes, limits, periods and shares that differ from one injection to the next: whoever finds the fault finds it anywhere in them. */
  readonly ranges?: Ranges;
  /** Whether a lab has what the fault needs besides its target; left out: every lab has. */
  isPossible?(spec: LabSpec): boolean;
  /** Left out: every target of that kind. */
  targets?(spec: LabSpec): readonly string[];
  /** Canonical ids of the nodes that must start anew for it. */
  nodes?(spec: LabSpec, target: string): readonly string[];
  starting?(site: Site): Promise<S>;
  /** How each of `nodes` is set up. `state` is what `starting` gave. */
  setup?(setup: NodeSetup, site: Site, state: S | undefined): NodeSetup;
  /** Faults of credentials only. */
  cluster?(document: ClusterDocument, site: Site): ClusterDocument;
  /** In place of `starting`, for what needs running nodes: only then does every engine know where they are. */
  standing?(site: Site): Promise<S>;
  started?(site: Site, state: S | undefined): Promise<void>;
  undo?(site: Site, state: S | undefined): Promise<void>;
  prove(site: Site, state: S | undefined): Promise<Proof>;
  expect(spec: LabSpec, target: string): Expected;
}

export interface Fault {
  readonly id: string;
  readonly title: string;
  readonly like?: string | undefined;
  readonly released: boolean;
  /** Undefined: any. */
  readonly engine: EngineName | undefined;
  readonly at: TargetKind;
  /** Whether a diagnosis of it mostly waits. */
  readonly waits: boolean;
  /** Whether a lab has what the fault needs besides its target. */
  isPossible(spec: LabSpec): boolean;
  /** Canonical ids; empty where the fault has no place. */
  targets(spec: LabSpec): readonly string[];
  /** Where it stands when no place is said; undefined where it has none. */
  defaultTarget(spec: LabSpec): string | undefined;
  expect(spec: LabSpec, target: string): Expected;
  readonly ranges: Ranges;
  /**
   * The fault at one target of a lab; nothing happens yet. `target` is one of `targets`, or empty.
   * @param random draws the values of `ranges`; left out: the middle of each
   */
  on(lab: Lab, target: string, random?: () => number): TargetedFault;
}

const PLACES: Readonly<Record<TargetKind, (spec: LabSpec) => readonly string[]>> = {
  node: (spec) => spec.nodes.map(({ id }) => id),
  identity: (spec) => spec.identities.map(({ id }) => id),
  user: (spec) => spec.identities.filter(({ kind }) => kind === 'user').map(({ id }) => id),
  route: (spec) => spec.routes.map(({ id }) => id),
  provider: (spec) => spec.providers.map(({ id }) => id),
  environment: (spec) => [spec.staging.environment],
  'node/provider': (spec) => spec.nodes.flatMap((node) => spec.providers.map((provider) => pairOf(node.id, provider.id))),
  // Each fault of a table names those that show it.
  table: () => [],
  none: () => [],
};

/** The catalogue's words: the last node, alice, chat-default, alpha, staging. */
const USUAL: readonly string[] = ['alice', 'chat-default', 'alpha', 'staging'];

/** A node and a provider as one place. */
const pairOf = (node: string, provider: string): string => `${node}/${provider}`;

/** What `NODE/PROVIDER` names. */
export function targetsIn(pair: string): { readonly node: string; readonly provider: string } {
  const [node = '', provider = ''] = pair.split('/');
  return { node, provider };
}

/** Whether a list names a fault, or the one that it is like. */
export const isAmong = ({ id, like }: Fault, ids: readonly string[]): boolean => ids.some((one) => one === id || one === like);

/** Defines a fault of your own, which `lab.inject` takes in place of an id. */
export function defineFault<S = undefined>(record: FaultRecord<S>): Fault {
  const targets = (spec: LabSpec): readonly string[] => record.targets?.(spec) ?? PLACES[record.at](spec);
  return {
    id: record.id,
    title: record.title,
    like: record.like,
    released: record.released,
    engine: record.engine,
    at: record.at,
    waits: record.waits === true,
    ranges: record.ranges ?? {},
    isPossible: (spec) => record.isPossible?.(spec) ?? true,
    targets,
    defaultTarget(spec) {
      const possible = targets(spec);
      if (record.at === 'node') return possible.at(-1);
      if (record.at === 'node/provider')
        return possible.findLast((target) => USUAL.includes(targetsIn(target).provider)) ?? possible.at(-1);
      return possible.find((target) => USUAL.includes(target)) ?? possible[0];
    },
    expect: (spec, target) => record.expect(spec, target),
    on(lab, target, random) {
      const drawn = drawnFrom(record.ranges ?? {}, random);
      return targetFault(record, { lab, place: target, drawn: (name) => drawnValue(drawn, name) }, drawn);
    },
  };
}

function targetFault<S>(record: FaultRecord<S>, site: Site, drawn: Drawn): TargetedFault {
  const { lab, place: target } = site;
  const key = `${record.id}:${target}`;
  const nodes = (record.nodes?.(lab.spec, target) ?? []).map((id) => lab.node(id));
  let state: S | undefined;
  const restart = async (): Promise<void> => {
    await Promise.all(nodes.map((node) => node.restart()));
  };

  async function prepare(): Promise<void> {
    lab.internals.activeFaults.add(fault);
    state = await record.starting?.(site);
    const { setup, cluster } = record;
    if (setup !== undefined) for (const node of nodes) node.setup.put(key, (now) => setup(now, site, state));
    if (cluster !== undefined) lab.internals.cluster.put(key, (now) => cluster(now, site));
  }

  async function finish(): Promise<void> {
    if (record.standing !== undefined) state = await record.standing(site);
    await record.started?.(site, state);
  }

  async function revert(): Promise<void> {
    await record.undo?.(site, state);
    for (const node of nodes) node.setup.drop(key);
    lab.internals.cluster.drop(key);
    await restart();
    state = undefined;
    lab.internals.activeFaults.delete(fault);
  }

  const fault: TargetedFault = {
    id: record.id,
    place: target === '' ? null : target,
    drawn,
    expected: record.expect(lab.spec, target),
    touches: nodes.map(({ spec }) => spec.id),
    prepare,
    finish,
    async inject() {
      await prepare();
      await restart();
      await finish();
    },
    prove: () => record.prove(site, state),
    revert,
    heal: revert,
  };
  return fault;
}
