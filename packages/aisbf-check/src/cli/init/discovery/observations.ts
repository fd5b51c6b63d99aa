/** The facts that `init` learns about a node without a token. */
export interface DiscoveredNode {
  readonly url: string;
  /** The reason why the address is not a working AISBF node. Undefined if it is one. */
  readonly problem?: string;
  /** The response headers of the node's public page (`GET /`). */
  readonly headers: Readonly<Record<string, string>>;
  /** The `host:port` that the node uses for itself in the redirect to its login page. */
  readonly ownAddress?: string;
  /** The IP addresses of the node's host name, each with the port. */
  readonly addresses: readonly string[];
  /** The ids that the public page lists. Rotations and autoselects are AISBF's two kinds of model groups. */
  readonly providers: readonly string[];
  readonly rotations: readonly string[];
  readonly autoselects: readonly string[];
}

/** One response that `init` received through the load balancer. */
export interface BalancerResponse {
  /** The reason why the request failed. */
  readonly problem?: string;
  readonly headers: Readonly<Record<string, string>>;
  /** The `host:port` that the responding node uses for itself in the redirect to its login page. */
  readonly ownAddress?: string;
}

/** The result of trying a token on one node. */
export interface TokenResult {
  readonly url: string;
  readonly accepted: boolean;
  /** The reason why the token was not accepted. */
  readonly why?: string;
  /** The models that the node lists. Empty for a user's token. */
  readonly models: readonly string[];
  /** The model groups without members, as `rotation:ID` or `autoselect:ID`. Only a global token shows them. */
  readonly emptyRoutes?: readonly string[];
}

/** A user's own routes and role, as one node lists them. */
export interface UserListing {
  /** The reason why the routes could not be read. */
  readonly problem?: string;
  readonly routes: readonly string[];
  /** The model groups that have no members, such as `user-rotation:ID`. Global groups are included if the user can see them. */
  readonly emptyRoutes?: readonly string[];
  readonly role?: 'user' | 'admin';
}

/** The key names that a bounded scan of Redis found. */
export interface RedisScan {
  /** The reason why the scan failed. */
  readonly problem?: string;
  readonly keys: readonly string[];
  /** True if the scan stopped before it had seen all keys. */
  readonly truncated: boolean;
}
