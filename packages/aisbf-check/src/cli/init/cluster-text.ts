import { DEFAULT_CHATS_PER_MINUTE } from '../../cluster-file/chats-per-minute.js';
import type { InitAnswers, UserAnswer } from './answers.js';
import { hasPlainHttp } from './answers.js';
import { READ_ROTATIONS, WHY_READ_ROTATIONS } from './messages.js';
import type { NodeAnswer } from './node-list.js';

/** Every JSON string is also a valid YAML string with the same value. */
const quoted = (text: string): string => JSON.stringify(text);
const envReference = (variable: string): string => `"\${${variable}}"`;

function section(comment: string, lines: readonly string[], example: readonly string[]): string {
  const body = lines.length > 0 ? lines : example.map((line) => `# ${line}`);
  return [...comment.split('\n').map((line) => `# ${line}`), ...body].join('\n');
}

function tlsKey({ tls }: InitAnswers, url: string): string {
  const settings = Object.entries(tls?.[url] ?? {}).map(([key, value]) => `${key}: ${quoted(value)}`);
  return settings.length === 0 ? '' : `, tls: { ${settings.join(', ')} }`;
}

function nodeLine({ id, url, upstream, count }: NodeAnswer, answers: InitAnswers): string {
  if (count !== undefined) return `  - { id: ${quoted(id)}, dns: ${quoted(url)}, count: ${count}${tlsKey(answers, url)} }`;
  const upstreamKey = upstream === undefined ? '' : `, upstream: ${quoted(upstream)}`;
  return `  - { id: ${quoted(id)}, url: ${quoted(url)}${upstreamKey}${tlsKey(answers, url)} }`;
}

function userLine({ username, token, role, dedicated }: UserAnswer): string {
  const roleKey = role === undefined ? '' : `role: ${role}, `;
  const harnessKey = dedicated ? 'harness: true, ' : '';
  return `  - { id: ${quoted(username)}, kind: user, username: ${quoted(username)}, ${roleKey}${harnessKey}token: ${envReference(token)} }`;
}

const globalTokenId = ({ user }: InitAnswers): string => (user?.username === 'ops' ? 'global' : 'ops');

function identityLines(answers: InitAnswers): readonly string[] {
  const { globalToken, user } = answers;
  const lines = [
    ...(globalToken === undefined ? [] : [`  - { id: ${globalTokenId(answers)}, kind: global, token: ${envReference(globalToken)} }`]),
    ...(user === undefined ? [] : [userLine(user)]),
  ];
  return lines.length === 0 ? [] : ['identities:', ...lines];
}

/** Applications call as a user, so the global token is used only where the user is not known to have access. */
export function callerOf(model: string, answers: InitAnswers): string | undefined {
  const { globalToken, user } = answers;
  const isCalledByUser = model.startsWith('user-') || globalToken === undefined || user?.role === 'admin';
  return isCalledByUser ? user?.username : globalTokenId(answers);
}

function routeLines(answers: InitAnswers): readonly string[] {
  const lines = answers.routes.flatMap((model) => {
    const caller = callerOf(model, answers);
    if (caller === undefined) return [];
    // Without a list, every identity calls the route, and a user who turns out to be no admin is excused.
    const mayBeAdmin = answers.user !== undefined && answers.user.role === undefined && caller !== answers.user.username;
    return [`  - { id: ${quoted(model)}, model: ${quoted(model)}${mayBeAdmin ? '' : `, identities: [${quoted(caller)}]`} }`];
  });
  return lines.length === 0 ? [] : ['routes:', ...lines];
}

function redisLines({ redis }: InitAnswers): readonly string[] {
  if (redis === undefined) return [];
  const { cachePrefix, responsePrefix } = redis;
  return [
    'redis:',
    `  url: ${envReference(redis.url)}`,
    ...(cachePrefix === undefined ? [] : [`  cachePrefix: ${quoted(cachePrefix)}`]),
    ...(responsePrefix === undefined ? [] : [`  responsePrefix: ${quoted(responsePrefix)}`]),
  ];
}

export function clusterText(answers: InitAnswers, schema: string, specsFolder?: string, requiresSpecs = false): string {
  const { entry } = answers;
  const headerKey = entry?.upstreamHeader === undefined ? '' : `, upstreamHeader: ${quoted(entry.upstreamHeader)}`;
  const sections = [
    `# yaml-language-server: $schema=${schema}`,
    '# This file describes your cluster. `aisbf-check explain cluster-file` lists every key. Secrets are read from environment variables.',
    `name: ${quoted(answers.name)}`,
    section(
      'The load balancer. upstreamHeader is its response header that names the node. Set nodes[].upstream if that name is neither the id nor host:port.',
      entry === undefined ? [] : [`entry: { url: ${quoted(entry.url)}${headerKey}${tlsKey(answers, entry.url)} }`],
      ['entry: { url: "https://ai.example", upstreamHeader: x-upstream }'],
    ),
    [
      '# Each node needs its direct address, which bypasses the balancer. For a node under repair, add drain: { reason: new disk, expires: 2099-01-31 }',
      'nodes:',
      ...answers.nodes.map((node) => nodeLine(node, answers)),
    ].join('\n'),
    ...(answers.proxy === undefined
      ? []
      : [
          `# The HTTP proxy between this machine and the nodes. Without it probes go directly, whatever the environment says.\nproxy: ${quoted(answers.proxy)}`,
        ]),
    section(
      "The tokens that probes use. A global token is listed in the nodes' configuration, and a user is a row in the shared database; harness: true marks a dedicated test user (at most one).",
      identityLines(answers),
      ['identities:', `  - { id: ops, kind: global, token: "\${AISBF_CHECK_TOKEN}" }`],
    ),
    ...(hasPlainHttp(answers) ? [section(WHY_READ_ROTATIONS, answers.readRotations ? [READ_ROTATIONS] : [], [READ_ROTATIONS])] : []),
    section(
      'The shared database, with a read-only account (doctor checks that).\nThe optional key writeUrl names an account that may insert and delete tokens, and update their is_active.\nA run then writes a test token to prove which database each node uses. That also needs a dedicated test user and allow: [mutates].',
      answers.mysql === undefined ? [] : ['mysql:', `  url: ${envReference(answers.mysql)}`],
      ['mysql:', `  url: "\${AISBF_CHECK_MYSQL_URL}"`],
    ),
    section(
      'The shared cache, with the prefixes that the nodes should use. Another environment on the same Redis belongs under neighbours.',
      redisLines(answers),
      [
        'redis:',
        `  url: "\${AISBF_CHECK_REDIS_URL}"`,
        '  cachePrefix: "aisbf:prod:"',
        '  responsePrefix: "aisbf:prod:response:"',
        'neighbours:',
        '  - { name: staging, cachePrefix: "aisbf:staging:", responsePrefix: "aisbf:staging:response:" }',
      ],
    ),
    section(
      'What your applications expect: folders, files or globs of spec files.',
      specsFolder === undefined ? [] : [`specs: [${specsFolder}]`],
      ['specs: [specs/]'],
    ),
    section('A spec that lacks a permission fails the run, instead of being skipped.', requiresSpecs ? ['require: [specs]'] : [], [
      'require: [specs]',
    ]),
    section('The routes that your apps call, and the identities that call them.', routeLines(answers), [
      'routes:',
      '  - { id: chat-default, model: "autoselect/chat-default", identities: [ops], expect: { maxLatencyMs: 5000 } }',
    ]),
    section(
      'Reading is always allowed. spends permits chats, which test routes and the cache. mutates permits test rows, which are cleaned up.\nThe option --allow adds permissions. aisbf-check diagnose --plan prints what a run would cost.',
      [],
      ['allow: [spends]', 'budget: { requests: 500, completions: 20 }'],
    ),
    section(
      'The chats a minute that each provider has to spare beside your applications. A run waits in order to send no more.',
      answers.chatsPerMinute === undefined ? [] : [`limits: { chatsPerMinute: ${answers.chatsPerMinute} }`],
      [`limits: { chatsPerMinute: ${DEFAULT_CHATS_PER_MINUTE} }`],
    ),
    section(
      'With mutates, a run creates and deletes tokens and a rotation, to measure how soon each node sees the change.\nThis happens only in labs and staging. To permit it in production, add inProduction: true.',
      [],
      ['convergence: { withinSeconds: 5 }'],
    ),
    section(
      'Known problems that are tolerated until a date. An expired waiver is a finding.',
      [],
      ['waivers:', '  - { finding: node-unreachable, culprits: [n3], reason: new disk, expires: 2099-01-31 }'],
    ),
  ];
  // Blank lines separate the sections. The first blank line is removed, so that the two opening comments stay together.
  return `${sections.join('\n\n').replace('\n\n', '\n')}\n`;
}
