/** The topics that are compared, in the order of the report. Cluster files and run records store these ids. */
export const COMPARED_TOPICS = [
  'release',
  'providers',
  'models',
  'rotations',
  'switches',
  'autoselects',
  'disabled-providers',
  'schema',
  'authentication',
  'users',
  'tiers',
  'user-configuration',
] as const;

export type ComparedTopic = (typeof COMPARED_TOPICS)[number];

/** One provider, rotation, table or user. If the nodes disagree about it, each variant is a separate item with the same name. */
export interface ConfigurationItem {
  readonly name: string;
  /** The item's values by field name. A lone value is stored as `{ '': value }`, and a set as `{ memberA: '', memberB: '' }`. */
  readonly values: Readonly<Record<string, string>>;
  /** The nodes, or the store (MySQL or Redis), that reported these values. */
  readonly sources: readonly string[];
}

/** Everything that was read about one topic. */
export interface TopicReading {
  /** The nodes, or the store, that gave a valid response. It is never empty. */
  readonly sources: readonly string[];
  readonly items: readonly ConfigurationItem[];
}

/** These values identify a MySQL database independently of its address. */
export interface DatabaseIdentity {
  readonly schema: string;
  /** The host name and port that the server reports. */
  readonly host: string;
  /** The `server_uuid` of MySQL or the `server_uid` of MariaDB. */
  readonly uuid?: string;
  /** When the server started, in seconds since 1970. */
  readonly startedAt?: number;
}

/** The Redis server of a cluster, and the key prefixes that the cluster uses in it. */
export interface RedisUse {
  readonly prefixes: readonly string[];
  /** Absent if Redis did not respond to INFO. The `runId` changes at each restart. */
  readonly server?: { readonly runId: string; readonly db: string };
}

/** The configuration of a cluster at one moment. It holds no secret, and no address of a node or store. */
export interface ConfigurationSnapshot {
  readonly cluster: string;
  readonly environment: string;
  /** When it was read, in ISO 8601. */
  readonly at: string;
  /** The ids of the nodes that are not drained. */
  readonly nodes: readonly string[];
  /** The kinds of access that the cluster file provides: a global token, a MySQL connection, or both. Some topics need them. */
  readonly declares: readonly ('global' | 'mysql')[];
  /** A topic that could not be read is absent. */
  readonly topics: Readonly<Partial<Record<ComparedTopic, TopicReading>>>;
  /** A fallback for topics that cannot be compared in full. It holds only the item names from a node's root page, which needs no token. */
  readonly names: Readonly<Partial<Record<ComparedTopic, TopicReading>>>;
  readonly database?: DatabaseIdentity;
  readonly redis?: RedisUse;
}

/** What `gate --against` read before its run. The run record keeps it, so that the `judge` command can later reach the same result. */
export interface ComparedClusters {
  readonly candidate: ConfigurationSnapshot;
  readonly reference: ConfigurationSnapshot;
  /** The value of `--against`. */
  readonly source: string;
  readonly sourceKind: 'cluster-file' | 'record';
  /** Describes the requests that the command skipped so as not to touch the reference cluster. */
  readonly notes: readonly string[];
}

/** Identifies one difference exactly. `from` is the reference's value and `to` the candidate's. Each is absent if that cluster lacks the item. */
export interface DifferenceKey {
  /** Set for a difference within one cluster. This node is then the candidate, and the other nodes are the reference. */
  readonly node?: string;
  readonly topic: ComparedTopic;
  readonly name?: string;
  readonly field?: string;
  readonly from?: string;
  readonly to?: string;
}

/** A difference that the user has declared as intended. */
export interface AcceptedDifference extends DifferenceKey {
  readonly reason: string;
}
