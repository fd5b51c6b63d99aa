import type { Behaviour } from '../upstreams/behaviour.js';
import type { ScriptRule } from '../upstreams/script.js';
import type { ProviderRequest } from './hosted-providers.js';

/** All options are optional. By default, the node imitates the default release and has two providers, a rotation and an autoselect. */
export interface FakeAisbfOptions {
  /** Default: a free port. */
  readonly port?: number | undefined;
  /** The AISBF version to behave like. Default: the one that is marked as the default in `releases/`. */
  readonly release?: string | undefined;
  /** Whether to behave like AISBF as released (`aisbf-0.99`, the default) or as documented (`playbook`). */
  readonly contract?: 'aisbf-0.99' | 'playbook' | undefined;
  /** Additional models, as the client names them: `rotation/support`, `autoselect/coding`, `openai/gpt-5`. */
  readonly models?: readonly string[] | undefined;
  /**
   * The folder with your `providers.json`, `rotations.json`, `autoselect.json` and `aisbf.json`, as for the lab. Only the first is required.
   * The providers are replaced by fake ones, and no key, token or address of the files is used.
   */
  readonly config?: string | undefined;
  /**
   * A folder whose `.aisbf` subfolder holds a node's configuration, to use instead of the default one. The configured providers are
   * replaced by fake ones, the configured database and Redis are not used, and nothing is written to the folder.
   */
  readonly home?: string | undefined;
  /** The name of an administrator, who can call every model below `/api/u/NAME/`. `clientOptions(NAME)` returns the token. */
  readonly user?: string | undefined;
  /** Seconds that a failing provider is skipped. Default: as configured, which is 300. */
  readonly cooldownSeconds?: number | undefined;
  /** More requests than this in a minute get the node's own 429. Default: no limit. */
  readonly requestsPerMinute?: number | undefined;
  /** If false, identical requests reach a provider every time. Default: as configured, which is true. */
  readonly responseCache?: boolean | undefined;
  /** If true, the node waits between retries of a failed provider call, 1.5 s in total, as real AISBF does. Default: false. */
  readonly retryDelays?: boolean | undefined;
  /** Receives a line for each request to the node and to a provider, and what the node logs. */
  readonly log?: ((line: string) => void) | undefined;
}

/** The options of an OpenAI client, under the names that the `openai` package uses. */
export interface ClientOptions {
  readonly baseURL: string;
  readonly apiKey: string;
}

/** What a test can read and change in a fake node, whether it is served over HTTP or through msw. */
export interface FakeNodeControls {
  /** The node's address, without a trailing slash. */
  readonly url: string;
  /**
   * Returns the base URL and the token for an OpenAI client: `new OpenAI(node.clientOptions())`.
   * @param username `alice` or the option `user`, for that user's paths; by default the client uses the global token and `/api/v1`
   */
  clientOptions(username?: string): ClientOptions;
  /** The token for all paths except those of users. */
  readonly globalToken: string;
  /** What `GET /api/v1/models` lists. */
  readonly models: readonly string[];
  /** The predefined user `alice`, who has a provider of her own. */
  readonly user: { readonly name: string; readonly token: string; readonly models: readonly string[] };
  /** The completions and embeddings that providers received, oldest first. */
  requests(): readonly ProviderRequest[];
  /**
   * Changes how providers respond to completions, including requests that are still waiting.
   * @param provider the id of one provider; the default is all providers
   * @throws if the behaviour or the provider is unknown
   */
  behave(behaviour: Behaviour, provider?: string): void;
  /**
   * Sets what providers return: a text, JSON, a tool call, an embedding or an error. The rules replace any earlier ones.
   * @throws if a rule is malformed, or names a route or an unknown provider
   */
  script(rules: readonly ScriptRule[]): void;
}

/** A node that listens on `http://127.0.0.1:PORT`. */
export interface FakeAisbf extends FakeNodeControls, AsyncDisposable {
  /** Stops the node and aborts its open requests. It leaves nothing behind. */
  stop(): Promise<void>;
}
