/** An optional setting of the cluster file that a check needs. It is used to tell the user what to add. */
export interface Declaration {
  /** The path of the key in the cluster file, such as `mysql.writeUrl`. */
  readonly key: string;
  /** The noun for messages, such as "MySQL" in `the cluster file has no MySQL`. */
  readonly what: string;
  /** A line that the user can copy into the file and adapt. */
  readonly example: string;
}

const declaration = (key: string, what: string, example: string): Declaration => ({ key, what, example });

// The examples refer to environment variables as `${NAME}`. Each string is split after the `$`, because the linter would report a broken template.
const USER_EXAMPLE = '{ username: alice, token: "$' + '{ALICE_TOKEN}" }';

/** Every setting that a check may report as missing. */
export const DECLARATIONS = {
  mysql: declaration('mysql', 'MySQL', 'mysql: { url: "$' + '{MYSQL_URL}" }'),
  writeUrl: declaration(
    'mysql.writeUrl',
    'MySQL account that may write canary rows',
    'mysql: { url: "$' + '{MYSQL_URL}", writeUrl: "$' + '{MYSQL_WRITE_URL}" }',
  ),
  redis: declaration('redis', 'Redis', 'redis: { url: "$' + '{REDIS_URL}" }'),
  maxScannedKeys: declaration('limits.maxScannedKeys', 'higher limit for scanned keys', 'limits: { maxScannedKeys: 1000000 }'),
  entry: declaration('entry', 'balancer', 'entry: { url: "https://ai.example.com" }'),
  upstreamHeader: declaration(
    'entry.upstreamHeader',
    'header that names the upstream',
    'entry: { url: "https://ai.example.com", upstreamHeader: x-upstream }',
  ),
  maxBodyBytes: declaration(
    'entry.maxBodyBytes',
    'maximum request size',
    'entry: { url: "https://ai.example.com", maxBodyBytes: 10000000 }',
  ),
  upstream: declaration(
    'nodes[].upstream',
    'upstream name for a node',
    'nodes: [{ id: node-1, url: "http://10.0.0.11:17765", upstream: "10.0.0.11:17765" }]',
  ),
  routes: declaration('routes', 'route', 'routes: ["autoselect/chat-default"]'),
  global: declaration('identities', 'global identity', 'identities: [{ id: ops, kind: global, token: "$' + '{OPS_TOKEN}" }]'),
  user: declaration('identities', 'user identity', `identities: [${USER_EXAMPLE}]`),
  testUser: declaration(
    'identities[].harness',
    'dedicated test user',
    'identities: [{ username: probe, harness: true, token: "$' + '{PROBE_TOKEN}" }]',
  ),
  dashboard: declaration(
    'identities',
    'dashboard identity',
    'identities: [{ id: desk, kind: dashboard, username: probe, password: "$' + '{DESK_PASSWORD}" }]',
  ),
  directRoute: declaration(
    'routes',
    'route from a user to one of their own providers',
    'routes: [{ id: alice-own, model: "user-provider/mine", identities: [alice] }]',
  ),
  // The `isolation` check needs 2 identities that chat at the same time, each with a different provider.
  company: declaration(
    'routes',
    'pair of identities with direct routes to different providers',
    'routes: [{ id: gpt, model: "openai/gpt-4o-mini", identities: [ops] }, { id: alice-own, model: "user-provider/mine", identities: [alice] }]',
  ),
  latency: declaration(
    'routes[].expect.maxLatencyMs',
    'latency limit',
    'routes: [{ id: chat, model: "autoselect/chat-default", expect: { maxLatencyMs: 5000 } }]',
  ),
  tokens: declaration(
    'routes[].expect.maxTokens',
    'token limit',
    'routes: [{ id: chat, model: "autoselect/chat-default", expect: { maxTokens: 2000 } }]',
  ),
  streaming: declaration(
    'routes[].expect.streaming',
    'route that streams',
    'routes: [{ id: chat, model: "autoselect/chat-default", expect: { streaming: true } }]',
  ),
  prompt: declaration(
    'routes[].expect.prompt',
    'route with its own prompt',
    'routes: [{ id: chat, model: "autoselect/chat-default", expect: { prompt: "Explain: SELECT name FROM users" } }]',
  ),
  rateLimit: declaration(
    'rateLimit',
    'rateLimit',
    `rateLimit: { requests: 60, counted: node, identity: { id: limited, kind: user, username: limited, token: "$` + `{LIMITED_TOKEN}" } }`,
  ),
  specs: declaration('specs', 'spec', 'specs: [specs/]'),
  consistency: declaration('consistency', 'consistency item', 'consistency: [{ id: rotations, request: GET /api/rotations, as: ops }]'),
} as const satisfies Readonly<Record<string, Declaration>>;

export type DeclarationName = keyof typeof DECLARATIONS;

export const isDeclarationName = (name: unknown): name is DeclarationName => typeof name === 'string' && Object.hasOwn(DECLARATIONS, name);

export const declarationWithKey = (key: string): DeclarationName | undefined =>
  Object.keys(DECLARATIONS)
    .filter(isDeclarationName)
    .find((name) => DECLARATIONS[name].key === key);

export const declarationHint = (name: DeclarationName): string => `add ${DECLARATIONS[name].example}`;

export interface SkipReason {
  readonly why: string;
  /** The setting that `why` tells the user to add, if any. */
  readonly missingSetting?: DeclarationName | undefined;
}

export const missingSettingReason = (
  name: DeclarationName,
  problem = `the cluster file has no ${DECLARATIONS[name].what}`,
): SkipReason => ({
  why: `${problem}; ${declarationHint(name)}`,
  missingSetting: name,
});
