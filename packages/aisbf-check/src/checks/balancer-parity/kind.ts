import type { PatternName } from '../../model/pattern-name.js';
import type { DeliveryKind } from '../scenarios/delivery.js';

/** A failure rate: `failed` out of `of` requests. */
type FailureRate = { readonly failed: number; readonly of: number };

/** The result codes and data of the `balancer-parity` check, which compares the balancer with the nodes behind it. */
export interface BalancerParityKind {
  readonly code: 'node-not-reached' | 'unknown-upstream' | 'balancer-failed' | 'too-slow' | 'delayed' | DeliveryKind['code'];
  readonly data: FailureRate & {
    /** The fastest response time through the balancer, and the time within which every node responds directly. */
    readonly ms: number;
    readonly directMs: number;
    /** The pattern of the late responses, and the node that served all of them. */
    readonly delay: PatternName;
    readonly servedNode: string;
    /** True if the balancer does not forward `GET /`, so that empty chats were sent instead. */
    readonly isRootClosed: boolean;
    /** The number of requests through the balancer. */
    readonly requests: number;
    /** How many of them reached each node. */
    readonly reached: Readonly<Record<string, number>>;
    /** The `standby` setting of a node that got no request. It is absent if the cluster file does not set it. */
    readonly standby: boolean;
    /** Upstream names that match no node in the cluster file. Upstreams that are certainly not declared nodes come with request counts. */
    readonly upstreams: readonly string[] | Readonly<Record<string, number>>;
    /** True if those upstreams return the same listing as the declared nodes. */
    readonly respondAsNodes: boolean;
    /** The failure rate of the same requests when sent directly to the nodes. */
    readonly direct: FailureRate;
    /** Describes a pattern in which every nth sequential request failed. It is null if there is no such pattern. */
    readonly period: { readonly every: number; readonly first: number; readonly chance: number; readonly of: number } | null;
    /** The probability of this many failures if the balancer were as reliable as its nodes, and whether that is too low for chance. */
    readonly chance: number;
    readonly excess: boolean;
    /** Failures by status, or by error class where there was no response. */
    readonly statuses: Readonly<Record<string, number>>;
    readonly byNode: Readonly<Record<string, FailureRate & { readonly by?: 'effect' }>>;
  };
}
