/** A request to real AISBF and its response, as stored in `fixtures/recordings/RELEASE/TOPIC.json`. */
export interface Recording {
  readonly id: string;
  readonly request: RecordedRequest;
  readonly response: RecordedResponse;
}

export interface RecordedRequest {
  readonly method: string;
  readonly path: string;
  /** Names the credentials. The token itself is never stored. */
  readonly bearer: Bearer;
  readonly body?: unknown;
  /** A raw body that is not JSON. */
  readonly text?: string;
}

export interface RecordedResponse {
  readonly status: number;
  /** The Content-Type header, or '' if the node sent none. */
  readonly contentType: string;
  /** Only the compared headers, in lower case and sorted. */
  readonly headers: Readonly<Record<string, string>>;
  /** The parsed body, if it is JSON. */
  readonly json?: unknown;
  /** The text of the body, if it is not JSON. */
  readonly body?: string;
}

/** The names of the credentials that a request can use. Each name stands for a test token and the header that carries it. */
export const bearers = [
  'none',
  'wrong',
  'global',
  'global-2',
  'global-lower-case-scheme',
  'global-as-x-api-key',
  'user',
  'user-upper-case',
  'user-scope-api',
  'user-scope-mcp',
  'user-tiered',
  'user-without-config',
  'user-inactive',
  'user-admin',
] as const;

export type Bearer = (typeof bearers)[number];

const tokens: Readonly<Record<Bearer, string>> = {
  none: '',
  wrong: 'no-such-token',
  global: 'gtok-1',
  'global-2': 'gtok-2',
  'global-lower-case-scheme': 'gtok-1',
  'global-as-x-api-key': 'gtok-1',
  user: 'alice-tok',
  'user-upper-case': 'ALICE-TOK',
  'user-scope-api': 'alice-tok-api',
  'user-scope-mcp': 'alice-tok-mcp',
  'user-tiered': 'bob-tok',
  'user-without-config': 'carol-tok',
  'user-inactive': 'dave-tok',
  'user-admin': 'root1-tok',
};

/** The recording cluster's tokens are public test values. */
export function authorization(bearer: Bearer): Readonly<Record<string, string>> {
  if (bearer === 'none') return {};
  if (bearer === 'global-as-x-api-key') return { 'x-api-key': tokens[bearer] };
  if (bearer === 'global-lower-case-scheme') return { authorization: `bearer ${tokens[bearer]}` };
  return { authorization: `Bearer ${tokens[bearer]}` };
}

/** Every token that must not appear in a recording. `sk-stub` is the providers' API key. */
export const tokensToRedact: readonly string[] = [...new Set(Object.values(tokens)), 'sk-stub'].filter((token) => token !== '');

export interface RequestToRecord extends RecordedRequest {
  readonly id: string;
}

/** Related requests, which are sent in order to a freshly started node with an empty Redis. */
export interface Topic {
  readonly name: string;
  readonly about: string;
  /** Describes any special configuration that the node needs. A topic with this field is recorded only if it is requested by name. */
  readonly needs?: string;
  readonly rows: readonly RequestToRecord[];
}
