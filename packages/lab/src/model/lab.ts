import type { ClientOptions } from 'fake-aisbf';
import type { Upstreams } from '../components/providers/start-upstreams.js';
import type { Mariadb } from '../components/stores/mariadb.js';
import type { RedisServer } from '../components/stores/redis.js';
import type { FaultId } from '../faults/fault-id.js';
import type { FaultParameterRanges } from '../faults/ranges.js';
import type { Refusal } from '../faults/requirement.js';
import type { TargetKind } from '../faults/target-kind.js';
import type { Expected, Proof, TargetedFault } from '../faults/targeted-fault.js';
import type { LabSpec } from '../topology/spec.js';
import type { DiagnoseOptions, Diagnosis } from './diagnosis.js';
import type { LabInternals } from './lab-internals.js';
import type { EngineName, LabContract, NodeKindName } from './lab-options.js';
import type { LabBalancer, LabNode } from './lab-parts.js';

export type { Expected, Proof, TargetedFault };

export interface TargetOptions {
  /** The id of the target: a node such as `aisbf-2` or, for some faults, an identity, a route or a provider. */
  readonly on?: string | undefined;
}

export interface InjectOptions extends TargetOptions {
  /** The size of the fault, such as `{ delayMs: 12_000 }`. `docs/reference/faults.md` lists the names, defaults and ranges. */
  readonly parameters?: Readonly<Record<string, number>> | undefined;
}

/** An active fault. `await using` reverts it at the end of the block. */
export interface InjectedFault extends AsyncDisposable {
  readonly id: string;
  /** The target, or null for a fault that takes none. */
  readonly on: string | null;
  /** Reverts this fault. A second call does nothing. */
  revert(): Promise<void>;
}

/** A running AISBF cluster on this machine: nodes, a balancer, MySQL, Redis and fake providers. `await using` stops it. */
export interface Lab extends AsyncDisposable {
  /**
   * Injects a fault, and resolves once the fault is proven to be active. Cached responses would hide the fault, so they are deleted first.
   *
   * ```ts
   * const fault = await lab.inject('node-lacks-rotation', { on: 'aisbf-2' });
   * await fault.revert();
   * ```
   * @param fault an id from `docs/reference/faults.md`, or your own fault from `defineFault`
   * @param options `on` names the target. By default it is the last node, the identity `alice`, the route `chat-default` or the
   *   provider `alpha`, depending on what the fault applies to. A lab with other names takes one of its own.
   * @throws if the fault or its target is unknown, if a parameter is outside its range, or if this lab cannot show the fault
   */
  inject(fault: FaultId | Fault, options?: InjectOptions): Promise<InjectedFault>;
  /** Reverts every active fault, including those that the lab was started with. */
  revert(): Promise<void>;
  /**
   * Returns the lab to how it started: the initial faults and provider responses, all nodes running, and no cached responses,
   * cooldowns, counts of failures or `upstreams.requests()`. Whatever you wrote to MySQL stays.
   * A running node restarts only if a provider failed or was given a behaviour, or if the node has fallen back from Redis or MySQL.
   */
  reset(): Promise<void>;
  /** Deletes the responses that the nodes have cached in Redis, so that a repeated request reaches a provider again. */
  clearCache(): Promise<void>;
  /**
   * Runs the checks of `aisbf-check diagnose` against the lab. A finding does not make it throw.
   * A lab with `cluster` also runs that file's specs and custom checks, with its permissions and at least `spends`.
   *
   * ```ts
   * const { findings } = await lab.diagnose();
   * expect(findings).toMatchObject([{ suspects: { node: ['aisbf-2'] } }]);
   * ```
   */
  diagnose(options?: DiagnoseOptions): Promise<Diagnosis>;
  /**
   * Returns the API token of an identity.
   * @param identity the id of a caller. The default lab has `ops` (a global token), `admin`, `alice`, `bob` and `probe`. The default is `ops`.
   */
  token(identity?: string): string;
  /**
   * Returns the base URL and the token for an OpenAI client that calls the cluster through the balancer.
   * A client that was made before `inject` meets the fault too. `docs/reference/faults.md` names the few exceptions.
   *
   * ```ts
   * const openai = new OpenAI(lab.clientOptions('admin'));
   * ```
   * @param identity as for {@link token}; a global token gets `/api/v1`, and a user gets `/api/u/NAME`
   * @param options `on` names a node to call directly
   */
  clientOptions(identity?: string, options?: TargetOptions): ClientOptions;
  /** Ends every process and container of the lab, and deletes its files. A second call does nothing. */
  stop(): Promise<void>;

  /** The nodes behind the balancer: `aisbf-1` to `aisbf-N` in the default lab. */
  readonly nodes: readonly LabNode[];
  /** Returns the node with that id, which may also be the staging node. */
  node(id: string): LabNode;
  /** A node of a second environment, which shares the MySQL and Redis servers. */
  readonly staging: LabNode;
  /** The load balancer in front of the nodes. */
  readonly balancer: LabBalancer;
  /** The shared database server. */
  readonly mysql: Mariadb;
  /** The shared Redis server. */
  readonly redis: RedisServer;
  /** The fake AI providers: set what they return, make them fail, and read what they received. */
  readonly upstreams: Upstreams;
  /** The text of the lab's cluster file, for commands of aisbf-check. Its `${NAME}` variables are in {@link env}. */
  readonly clusterFile: string;
  /** The tokens and store URLs that the cluster file refers to, as environment variables. */
  readonly env: Readonly<Record<string, string>>;
  /** The cluster's nodes, identities, providers and routes as plain data. */
  readonly spec: LabSpec;
  /** Whether the lab runs as local processes or in containers. */
  readonly engine: EngineName;
  /** Whether the nodes are fakes or released AISBF. */
  readonly nodeKind: NodeKindName;
  /** Whether the nodes behave as released or as documented. */
  readonly contract: LabContract;
  /** What only the author of a fault needs. */
  readonly internals: LabInternals;
}

/** A fault as `defineFault` returns it, with the defaults filled in. */
export interface Fault {
  readonly id: string;
  readonly title: string;
  /** The id of a similar fault. */
  readonly like?: string | undefined;
  /** True if the fault also works on released AISBF nodes. */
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
  /** Returns why a lab cannot show the fault at this target, or at any if none is given. It is undefined if the lab can. */
  refusal?(spec: LabSpec, target?: string): Refusal | undefined;
  expect(spec: LabSpec, target: string): Expected;
  readonly ranges: FaultParameterRanges;
  /**
   * Binds the fault to a lab and a target, without injecting it yet. `target` is one of `targets`, or empty.
   * @param random chooses the values of `ranges`. By default each is the geometric mean of its range.
   * @param chosen the values that a test has set, in place of those of `random`. It throws if the fault does not allow one.
   */
  on(lab: Lab, target: string, random?: () => number, chosen?: Readonly<Record<string, unknown>>): TargetedFault;
}
