// Each list here groups faults that several variations leave out for the same reason.

/** These faults are switches of the lab's own balancer, so they cannot be injected when a real balancer replaces it. */
export const LAB_BALANCER_FAULTS = [
  'balancer-keeps-dead-node',
  'balancer-misses-node',
  'balancer-ejects-every-node',
  'balancer-drops-authorization',
  'balancer-buffers-streams',
  'balancer-hangs',
  'balancer-keeps-responses',
  'balancer-repeats-chats',
  'balancer-limits-request-size',
] as const;

/** These faults put a plain HTTP proxy in front of the cluster's entry, the address that applications call. */
export const ENTRY_PROXY_FAULTS = [
  'balancer-rejects-everyone',
  'balancer-cuts-streams',
  'balancer-keeps-stale-connections',
  'balancer-fails-sometimes',
  'balancer-rate-limits',
  'balancer-gives-up-early',
  'balancer-slow',
  'firewall-rejects-everyone',
  'firewall-bans-clients',
] as const;

/** These faults act between the client and each node's address, where a sidecar would be. */
export const NODE_ADDRESS_FAULTS = [
  'node-certificate-expired',
  'node-certificate-expires-soon',
  'nothing-answers',
  'firewall-bans-clients',
] as const;

/** These faults affect responses that are cached in the declared Redis. */
export const RESPONSE_CACHE_FAULTS = [
  'shared-prefix',
  'default-response-prefix',
  'node-other-prefix',
  'node-other-redis-db',
  'node-memory-cache',
  'ttl-too-long',
  'node-short-ttl',
  'redis-full',
  'redis-read-only',
  'redis-cannot-save',
  'redis-emptied',
  'redis-evicts',
  'same-id-two-tenants',
] as const;

/** These faults are detectable only if the cluster file sets `entry.maxBodyBytes`. */
export const REQUEST_SIZE_FAULTS = ['node-limits-request-size'] as const;
