export interface DiscoveredNode {
  readonly url: string;
  readonly problem?: string;
  readonly headers: Readonly<Record<string, string>>;
  /** The `host:port` that the node uses for itself in the redirect to its login page. */
  readonly ownAddress?: string;
  /** The IP addresses of the node's host name, each with the port. */
  readonly addresses: readonly string[];
  readonly providers: readonly string[];
  readonly rotations: readonly string[];
  readonly autoselects: readonly string[];
}

export interface BalancerResponse {
  readonly problem?: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly ownAddress?: string;
}

export interface TokenResult {
  readonly url: string;
  readonly accepted: boolean;
  readonly why?: string;
  /** True if the node knows the supposed global token as a user's. */
  readonly belongsToUser?: boolean;
  /** The models that the node lists. Empty for a user's token. */
  readonly models: readonly string[];
  /** The model groups without members, as `rotation/ID` or `autoselect/ID`. Only a global token shows them. */
  readonly emptyRoutes?: readonly string[];
}

export interface UserListing {
  readonly problem?: string;
  readonly routes: readonly string[];
  /** The model groups that have no members, such as `user-rotation/ID`. Global groups are included if the user can see them. */
  readonly emptyRoutes?: readonly string[];
  readonly role?: 'user' | 'admin';
  /** True if the user's providers were not read, because that would have sent API keys over plain HTTP. */
  readonly lacksProviders?: true;
}

export interface RedisScan {
  readonly problem?: string;
  readonly keys: readonly string[];
  readonly truncated: boolean;
}
