import type { PatternName } from '../../../model/pattern-name.js';
import type { DeliveryKind } from '../../watch/delivery.js';

/** A failure pattern names the property that decides which requests to a node fail. */
export type FailurePattern =
  /* Time: the node goes down and comes back. */
  | 'outages'
  /* The size of the response. */
  | 'size'
  /* The number of concurrent requests. */
  | 'at-once'
  /* Which of several worker processes behind one address accepts the connection. */
  | 'workers';

/** How the workers behind one address differ: they use different databases or configuration files, or only some of them return errors. */
export type DiffersIn = 'database' | 'configuration' | 'errors';

export interface NodeHealthKind {
  /** `too-slow` means that all responses were slow, `pauses` that the node stalled at times, and `delayed` that one kind of read was late. */
  readonly code: 'too-slow' | 'pauses' | 'delayed' | DeliveryKind['code'];
  readonly data: {
    /** The requested endpoint. `root` is used if no declared identity may request `health`. */
    readonly endpoint: 'health' | 'version' | 'root';
    /** The number of failed requests, or of failed connections in the `connections` test case. */
    readonly lost: number;
    /** The total number of those requests or connections. */
    readonly of: number;
    readonly pattern: FailurePattern;
    /** The pattern of the late responses. */
    readonly delay: PatternName;
    /** The stores (MySQL, Redis) that the late request depends on. */
    readonly needs: readonly string[];
    readonly differsIn: DiffersIn;
    /** The minimum number of outages, and whether the node was back at the end of the run. */
    readonly outages: number;
    readonly isBack: boolean;
    /** The largest response that arrived, and the smallest that did not, in bytes. */
    readonly arrivedBytes: number;
    readonly stalledBytes: number;
    /** The fastest response time of this node. For the code `pauses`, it is the slowest response time. */
    readonly ms: number;
    /** The fastest response time of the other nodes. */
    readonly othersMs: number;
    /** The share of `ms` that the distance to the cluster costs. */
    readonly distanceMs: number;
    /** How often other nodes paused in the same period. */
    readonly elsewhere: number;
    /** Only the first response on each connection is slow. */
    readonly onNewConnections: boolean;
    /** Only responses of thousands of bytes are slow. */
    readonly onLongResponses: boolean;
    /** How many concurrent requests the node serves. It is 0 if the node also rejected requests that were not concurrent. */
    readonly limit: number;
  };
}
