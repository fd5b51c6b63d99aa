import type { DeclarationName } from '../engine/declare.js';

// Older run records and users' custom checks give only a sentence as the reason why something was skipped. This file
// recovers from that sentence what newer data holds in typed fields. The wording here is frozen: it must not follow today's messages.

/** The example line that a reason quoted for each setting of the cluster file. The first match counts. */
const QUOTED_LINES: readonly (readonly [DeclarationName, string])[] = [
  ['mysql', `mysql: { url: "\${MYSQL_URL}" }`],
  ['writeUrl', `mysql: { url: "\${MYSQL_URL}", writeUrl: "\${MYSQL_WRITE_URL}" }`],
  ['redis', `redis: { url: "\${REDIS_URL}" }`],
  ['maxScannedKeys', 'limits: { maxScannedKeys: 1000000 }'],
  ['entry', 'entry: { url: "https://ai.example.com" }'],
  ['upstreamHeader', 'entry: { url: "https://ai.example.com", upstreamHeader: x-upstream }'],
  ['maxBodyBytes', 'entry: { url: "https://ai.example.com", maxBodyBytes: 10000000 }'],
  ['upstream', 'nodes: [{ id: node-1, url: "http://10.0.0.11:17765", upstream: "10.0.0.11:17765" }]'],
  ['routes', 'routes: ["autoselect:chat-default"]'],
  ['global', `identities: [{ id: ops, kind: global, token: "\${OPS_TOKEN}" }]`],
  ['user', `identities: [{ username: alice, token: "\${ALICE_TOKEN}" }]`],
  ['testUser', `identities: [{ username: probe, harness: true, token: "\${PROBE_TOKEN}" }]`],
  ['dashboard', `identities: [{ id: desk, kind: dashboard, username: probe, password: "\${DESK_PASSWORD}" }]`],
  ['directRoute', 'routes: [{ id: alice-own, model: "user-provider:mine", identities: [alice] }]'],
  [
    'company',
    'routes: [{ id: gpt, model: "openai/gpt-4o-mini", identities: [ops] }, { id: alice-own, model: "user-provider:mine", identities: [alice] }]',
  ],
  ['latency', 'routes: [{ id: chat, model: "autoselect:chat-default", expect: { maxLatencyMs: 5000 } }]'],
  ['tokens', 'routes: [{ id: chat, model: "autoselect:chat-default", expect: { maxTokens: 2000 } }]'],
  ['streaming', 'routes: [{ id: chat, model: "autoselect:chat-default", expect: { streaming: true } }]'],
  ['prompt', 'routes: [{ id: chat, model: "autoselect:chat-default", expect: { prompt: "Explain: SELECT name FROM users" } }]'],
  [
    'rateLimit',
    `rateLimit: { requests: 60, counted: node, identity: { id: limited, kind: user, username: limited, token: "\${LIMITED_TOKEN}" } }`,
  ],
  ['specs', 'specs: [specs/]'],
  ['consistency', 'consistency: [{ id: rotations, request: GET /api/rotations, as: ops }]'],
];

interface LegacyReason {
  /** The setting whose example line the reason quotes. */
  readonly setting: DeclarationName | undefined;
  /** True if the reason asks for any line in the cluster file, even an unknown one. */
  readonly asksForLine: boolean;
  /** True if the reason quotes the line of a known setting, or names the option `--allow`. */
  readonly hasRemedy: boolean;
}

/** Reads a reason that comes without typed fields. Call it only if they are absent. */
export function readLegacyReason(reason: string): LegacyReason {
  const [setting] = QUOTED_LINES.find(([, line]) => reason.includes(line)) ?? [];
  return {
    setting,
    asksForLine: /; (add|declare) /.test(reason),
    hasRemedy: setting !== undefined || reason.includes('--allow '),
  };
}
