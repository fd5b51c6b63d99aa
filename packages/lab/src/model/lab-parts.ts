import type { BalancerUpstream } from '../components/net/balancer.js';
import type { OutboundProxy } from '../components/net/egress.js';
import type { Endpoint } from '../components/net/endpoint.js';
import type { BalancerMiddleware } from '../components/net/hop.js';
import type { Interceptable } from '../components/net/interceptor.js';
import type { StartedTcpFaultProxy } from '../components/net/wire.js';
import type { Mariadb } from '../components/stores/mariadb.js';
import type { NodeSetup } from '../generated-files/node-files.js';
import type { EditableValue } from '../support/edits.js';
import type { SpecNode } from '../topology/spec.js';

/** An AISBF node of the lab, with its files, its process and its network links. */
export interface LabNode {
  /** The id that `lab.node` and the option `on` take, such as `aisbf-2`. */
  readonly id: string;
  /** The node's id, name, environment and source address. */
  readonly spec: SpecNode;
  /** The node's home directory. */
  readonly home: string;
  /** The address on which the node's process listens. A connection to this address bypasses every proxy. */
  readonly own: Endpoint;
  /** The URL at which aisbf-check calls the node. It points to the TCP proxy `wires.client`. */
  readonly url: string;
  /** A TCP proxy between the node and each of these 4 peers. Faults use the proxies to delay or break the traffic with one peer. */
  readonly wires: {
    readonly client: StartedTcpFaultProxy;
    readonly balancer: StartedTcpFaultProxy;
    readonly mysql: StartedTcpFaultProxy;
    readonly redis: StartedTcpFaultProxy;
  };
  /** The HTTP forward proxy through which the node reaches the providers. */
  readonly egress: OutboundProxy;
  /** The node's configuration. An edit takes effect at the next start. */
  readonly setup: EditableValue<NodeSetup>;
  /** Writes the node's files, starts its process and waits until `GET /` succeeds. */
  start(): Promise<void>;
  stop(): Promise<void>;
  kill(): Promise<void>;
  restart(): Promise<void>;
  running(): boolean;
  /** Suspends the process until {@link thaw} is called. */
  freeze(): void | Promise<void>;
  /** Resumes a process that {@link freeze} has suspended. */
  thaw(): void | Promise<void>;
  /** Returns the last lines of the node's log. */
  log(): string;
  /** Returns all that the node has logged since its last start. */
  logSinceStart(): Promise<string>;
  /** Counts how often the node has logged this text since the lab started, also before a restart. */
  countInLog(text: string): Promise<number>;
  /**
   * Starts a second process of this node on another port, with a changed configuration. It stops with the lab.
   * Only a lab that runs as local processes supports this.
   */
  startWorker?(change: (setup: NodeSetup) => NodeSetup): Promise<NodeWorker>;
  /** Closes the node's proxies and releases its port. The lab calls it when it stops, and kills the process separately. */
  close(): Promise<void>;
}

/** One of several processes behind a node's address. */
export interface NodeWorker {
  /** The address on which this process listens. */
  readonly own: Endpoint;
  stop(): Promise<void>;
}

/** The load balancer in front of the lab's nodes. */
export interface LabBalancer extends Interceptable {
  /** The base URL, without a trailing slash. No fault changes it. In the hooks of a fault, it leads past the proxies of faults. */
  readonly url: string;
  /** The nodes that receive traffic. An edit takes effect at once. */
  readonly upstreams: EditableValue<readonly BalancerUpstream[]>;
  /** Removes this header from every request. With `on` set to false, the header is forwarded again. */
  dropRequestHeader(name: string, on?: boolean): void;
  /** Sets whether responses are buffered until they are complete. */
  bufferResponses(on: boolean): void;
  /**
   * Installs a middleware that sees every request first, or removes it with `undefined`. A lab in Docker does not support this.
   * @param owner has one middleware, beside those of other owners. In the hooks of a fault, the owner is that fault.
   *   A test that has no middleware removes that of its latest own fault instead.
   */
  interpose(hop: BalancerMiddleware | undefined, owner?: object): void;
  /**
   * Starts health checks of this path, or stops them with `undefined`. The checks carry no token, and a failing node gets no traffic.
   * A lab in Docker does not support this.
   */
  checkHealth(path: string | undefined): Promise<void>;
}

/** An additional database server, which one node can reach. */
export interface SecondMysql {
  readonly server: Mariadb;
  /** The node's TCP proxy to this server. It listens on the same host as the node's proxy to the shared database. */
  readonly wire: StartedTcpFaultProxy;
  close(): Promise<void>;
}
