/** Fake and real nodes get the same files. */

export interface MysqlSettings {
  readonly mysql_host: string;
  readonly mysql_port: number;
  readonly mysql_user: string;
  readonly mysql_password: string;
  readonly mysql_database: string;
}

export interface RedisSettings {
  readonly redis_host: string;
  readonly redis_port: number;
  readonly redis_db: number;
  readonly redis_password: string | null;
  readonly redis_key_prefix: string;
}

/** The content of `aisbf.json`, the main configuration file. */
export interface AisbfJson {
  readonly server: { readonly host: string; readonly port: number; readonly protocol: 'http' };
  readonly auth: { readonly enabled: boolean; readonly tokens: readonly string[] };
  readonly database: MysqlSettings & { readonly type: 'mysql' | 'sqlite'; readonly sqlite_path: string };
  readonly cache: RedisSettings & { readonly type: 'redis' | 'sqlite' | 'memory'; readonly sqlite_path: string };
  readonly response_cache: RedisSettings & {
    readonly enabled: boolean;
    readonly backend: 'redis' | 'memory' | 'sqlite';
    readonly ttl: number;
    readonly max_memory_cache: number;
    readonly sqlite_path: string;
  };
  /** Other sections, which no fault changes. */
  readonly [section: string]: unknown;
}

/** An entry of `providers.json`. */
export interface ProviderJson {
  readonly id: string;
  readonly name: string;
  readonly endpoint: string;
  readonly type: string;
  readonly api_key_required: boolean;
  readonly api_key?: string;
  readonly rate_limit?: number;
  readonly default_max_tokens?: number;
  /** The most direct calls that each node admits in a second, a minute and an hour. Releases before 0.100.0 ignore them. */
  readonly client_rate_limit_rps?: number;
  readonly client_rate_limit_rpm?: number;
  readonly client_rate_limit_rph?: number;
  /** The provider's cooldown after 3 failures, in seconds. AISBF's default is 300. */
  readonly default_error_cooldown: number;
  readonly models: readonly { readonly name: string }[];
}

/** An entry of `rotations.json`. A rotation is a model name that AISBF serves from a weighted list of providers (its members). */
export interface RotationJson {
  readonly model_name: string;
  /** Whether clients are notified when a member other than the preferred one served the request. */
  readonly notify_on_failover?: boolean;
  readonly providers: readonly {
    readonly provider_id: string;
    /** The weight of the provider's models, if `models` is empty. */
    readonly weight?: number;
    /** Releases before 0.100.0 ignore these two keys. A team's file may give them any value. */
    readonly enabled?: unknown;
    readonly last_resort?: unknown;
    readonly models: readonly { readonly name: string; readonly weight: number }[];
  }[];
}

/** An entry of `autoselect.json`. An autoselect is a model name for which `selection_model` picks one of `available_models`. */
export interface AutoselectJson {
  readonly model_name: string;
  readonly description: string;
  readonly selection_model: string;
  readonly fallback: string;
  readonly available_models: readonly { readonly model_id: string; readonly description: string; readonly priority: number }[];
}

/** The complete configuration of one node. A configuration fault is a function that transforms it. */
export interface NodeSetup {
  readonly aisbf: AisbfJson;
  readonly providers: Readonly<Record<string, ProviderJson>>;
  readonly rotations: Readonly<Record<string, RotationJson>>;
  readonly autoselects: Readonly<Record<string, AutoselectJson>>;
  /** Set if the 3 fields above summarize a team's own files. */
  readonly origin?: FilesOrigin;
  /** Raw text that replaces the content of rotations.json. It need not be valid JSON. */
  readonly rotationsText?: string;
  /** The key that signs dashboard sessions. By default all nodes share the lab's key. */
  readonly sessionSecret?: string;
  /** Switches that make a fake node misbehave. Real nodes have none. */
  readonly quirks: readonly string[];
  /** How many processes serve the node's port. Only a fake node that runs outside Docker can have several. */
  readonly workers?: number;
  /** The node's AISBF release. The default is the lab's. */
  readonly release?: string;
}

type Fields = Readonly<Record<string, unknown>>;

/** A team's files can hold values that the types above exclude, such as a weight in quotes. */
export interface FilesOrigin {
  /** The content of each file, with the lab's keys and addresses. */
  readonly written: { readonly providers: Fields; readonly rotations: Fields; readonly autoselects: Fields };
  /** The typed summary before any change. */
  readonly summary: Pick<NodeSetup, 'providers' | 'rotations' | 'autoselects'>;
}

/** The part of a team's `aisbf.json` that the lab's nodes get. */
export interface TeamSettings {
  readonly requiresToken: boolean;
  /** True if `auth.tokens` is no list, or has no token. */
  readonly lacksTokens?: boolean;
  readonly servesMcp: boolean;
  readonly responseCache: Partial<Pick<AisbfJson['response_cache'], 'enabled' | 'ttl' | 'max_memory_cache'>>;
  readonly sections: Fields;
  /** The fields that replace the lab's in the sections of the stores. */
  readonly stores?: Readonly<Record<'database' | 'cache' | 'response_cache', Fields>>;
}

/** A team's own files, with the lab's keys and addresses. */
export interface TeamFiles extends Pick<NodeSetup, 'providers' | 'rotations' | 'autoselects' | 'origin'> {
  readonly settings?: TeamSettings;
}
