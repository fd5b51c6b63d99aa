import { z } from 'zod';
import { globalIdentities, userIdentities } from '../../checks/core/nodes.js';
import { opensslProxy, proxyOption } from '../../cluster-file/proxy-words.js';
import type { RunView } from '../../judge/run-view.js';
import { destinationName } from '../../model/key.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { Secret } from '../../model/secret.js';
import { shellQuote as quoted, shellRedisUrl } from '../../model/shell-quote.js';
import type { TestCase } from '../../model/test-case.js';
import { curlTarget } from './curl.js';
import { commentOn } from './expectation.js';

/** Commands to run next. Secrets are named as the cluster file names them, by a variable or a file, so that a command runs as it is printed. */

/** How a shell gets at a secret, inside double quotes. */
const shellSecret = ({ name }: Secret): string => (/^[A-Za-z_]\w*$/.test(name) ? `$${name}` : `$(head -n 1 ${quoted(name)})`);

export const urlOf = (view: RunView, node: string): string => view.ctx.cluster.nodes.find((one) => one.id === node)?.url ?? '';

function curl({ ctx: { cluster } }: RunView, base: string, path: string, token: Secret | undefined): string {
  const authorization = token === undefined ? '' : `-H "Authorization: Bearer ${shellSecret(token)}" `;
  const { url, words } = curlTarget([...cluster.nodes, cluster.entry].find((one) => one?.url === base) ?? { url: base }, path, cluster);
  return `curl -sS -i -m 10 ${words.map((word) => `${word} `).join('')}${authorization}${quoted(url)}`;
}

/** What a read of a node or of the `balancer` got in this run, as a comment. */
function expected(view: RunView, address: string, path: string, token: Secret | undefined): string {
  const id = view.ctx.cluster.identities.find((one) => one.token === token)?.id;
  const hasToken = ({ bearer }: HttpRequest) =>
    id === undefined ? bearer.kind === 'none' : bearer.kind === 'identity' && bearer.id === id;
  return commentOn(view, (one) => one.method === 'GET' && one.path === path && destinationName(one.to) === address && hasToken(one));
}

const readNode = (view: RunView, node: string, path: string, token: Secret | undefined): string =>
  `${curl(view, urlOf(view, node), path, token)}${expected(view, node, path, token)}`;

/** A user's token is rejected there by healthy nodes too: without a global one, the public root shows more. */
function healthRead(view: RunView): readonly [path: string, token: Secret | undefined] {
  const { health, root } = view.ctx.contract.endpoints;
  if (health.auth === 'open') return [health.path, undefined];
  const token = globalIdentities(view.ctx.cluster)[0]?.token;
  return [token === undefined ? root.path : health.path, token];
}

export const probeHealth = (view: RunView, node: string): string => readNode(view, node, ...healthRead(view));

/**
 * The root page is open to everybody.
 * @param pauseSeconds between two requests
 */
export function probeBalancer(view: RunView, times: number, pauseSeconds = 0): string {
  const { path } = view.ctx.contract.endpoints.root;
  const request = curl(view, view.ctx.cluster.entry?.url ?? '', path, undefined);
  return `for i in $(seq ${times}); do ${request}; ${pauseSeconds === 0 ? '' : `sleep ${pauseSeconds}; `}done${expected(view, 'balancer', path, undefined)}`;
}

/** A read as it was sent to the balancer, by the name of this program: a firewall may know it. */
export function readOften(view: RunView, { path, bearer }: HttpRequest, times: number): string {
  const { entry, identities } = view.ctx.cluster;
  const token = identities.find(({ id }) => bearer.kind === 'identity' && id === bearer.id)?.token;
  const request = curl(view, entry?.url ?? '', path, token).replace('curl -sS', 'curl -sS -A aisbf-check');
  return `for i in $(seq ${times}); do ${request}; done${expected(view, 'balancer', path, token)}`;
}

/**
 * A chat as it was sent to the balancer or a node, with a prompt that no cache knows, its pieces as they come, and its status and time after them.
 */
export function probeChat(view: RunView, { key, to, path, bearer, body }: HttpRequest): string {
  const { cluster } = view.ctx;
  const base = (to.kind === 'node' ? urlOf(view, to.id) : cluster.entry?.url) ?? '';
  const token = cluster.identities.find(({ id }) => bearer.kind === 'identity' && id === bearer.id)?.token;
  const { model = '', stream } = z.looseObject({ model: z.string(), stream: z.boolean().optional() }).partial().catch({}).parse(body);
  const more = stream === true ? ',"stream":true' : '';
  const beginning = `{"model":${JSON.stringify(model)}${more},"messages":[{"role":"user","content":"Count to ten. `;
  const json = `'${beginning.replaceAll("'", `'\\''`)}'$(date +%s%N)'"}]}'`;
  return `${curl(view, base, path, token).replace('-m 10', "-N -m 60 -w '\\n%{http_code} after %{time_total} s\\n'")} -H 'content-type: application/json' -d ${json}${commentOn(view, (one) => one.key === key)}`;
}

/** A read as it was sent to a node or the balancer: how long its response is after ten seconds. */
export function probeLength(view: RunView, { to, path, bearer }: HttpRequest): string {
  const { entry, identities } = view.ctx.cluster;
  const base = (to.kind === 'node' ? urlOf(view, to.id) : entry?.url) ?? '';
  const token = identities.find(({ id }) => bearer.kind === 'identity' && id === bearer.id)?.token;
  return lengthOf(curl(view, base, path, token));
}

/** The same address with its owner's token, a few times, and then without one. */
export function probeMisdelivery(view: RunView, owner: string | undefined, path: string): string {
  const { entry, identities } = view.ctx.cluster;
  const token = identities.find(({ id }) => id === owner)?.token;
  const address = `${path}?aisbf-check=again`;
  const own = curl(view, entry?.url ?? '', address, token);
  return `for i in 1 2 3 4; do ${own}; done; ${curl(view, entry?.url ?? '', address, undefined)}; # the last one has no token and must be rejected`;
}

/** The status of a command's response only: for commands that are sent many times. */
const statusOf = (command: string): string => command.replace('curl -sS -i', "curl -sS -o /dev/null -w '%{http_code}\\n'");

const rootOf = (view: RunView, node: string): string => curl(view, urlOf(view, node), view.ctx.contract.endpoints.root.path, undefined);

/** Its status and length only. */
const lengthOf = (command: string): string =>
  command.replace('curl -sS -i', "curl -sS -o /dev/null -w '%{http_code} %{size_download} bytes\\n'");

/** Status and length of so many responses: those that differ from the others are the ones to read. */
export const probeHealthOften = (view: RunView, node: string): string =>
  `for i in $(seq 20); do ${lengthOf(curl(view, urlOf(view, node), ...healthRead(view)))}; done`;

/** Once a second for a minute. */
export const probeOften = (view: RunView, node: string): string =>
  `for i in $(seq 60); do ${statusOf(rootOf(view, node))}; sleep 1; done; # only 200 on a healthy node`;

export const probeAtOnce = (view: RunView, node: string, times: number): string =>
  `for i in $(seq ${times}); do ${statusOf(rootOf(view, node))} & done; wait; # some 503 here, only 200 on a healthy node`;

/** Each on a connection of its own, which another worker may take. */
export function probeTokenOften(view: RunView, node: string): string {
  const user = userIdentities(view.ctx.cluster)[0];
  const path = view.ctx.contract.userProbe(user?.username ?? '').path;
  return `for i in $(seq 20); do ${statusOf(curl(view, urlOf(view, node), path, user?.token))}; done; # the statuses differ here, and are all the same on a healthy node`;
}

/** A chat without a model: what it lacks is told along with its whole body, so the response is long. */
export function probeLong(view: RunView, node: string): string {
  const { cluster, contract } = view.ctx;
  const who = [...globalIdentities(cluster), ...userIdentities(cluster)][0];
  const chat = curl(view, urlOf(view, node), contract.chatPath(who?.username), who?.token);
  return `printf '{"padding":"%03000d"}' 0 | ${chat} -H 'content-type: application/json' -d @-; # stalls here, a healthy node responds at once`;
}

/** The request by which `identities` sees whether a node accepts an identity as it is declared. */
export function probeIdentity(view: RunView, node: string, id: string): string {
  const { cluster, contract } = view.ctx;
  const identity = cluster.identities.find((one) => one.id === id);
  const isUser = identity?.kind === 'user' && identity.username !== undefined;
  const path = isUser ? contract.userProbe(identity.username ?? '').path : contract.endpoints[contract.tokenProbe].path;
  return readNode(view, node, path, identity?.token);
}

/** Whether this machine finds an address for the name of a node. */
export const lookUp = (view: RunView, node: string): string =>
  `getent hosts ${quoted(new URL(urlOf(view, node) || 'http://NODE').hostname)}`;

/** A command of redis-cli on the declared Redis. */
export function redisCli({ ctx: { cluster } }: RunView, command: string): string {
  const { redis } = cluster;
  return `redis-cli -u "${redis === undefined ? '' : shellRedisUrl(redis)}" ${command}`;
}

/** A command of this tool that reads the cluster file of this run. */
const again = ({ ctx: { cluster } }: RunView, ...words: readonly string[]): string =>
  ['aisbf-check', ...words, ...(cluster.file === undefined ? [] : ['--cluster', quoted(cluster.file)])].join(' ');

/** `doctor`, with the proxy that the run was told to use. */
export const doctorAgain = (view: RunView): string => again(view, 'doctor', ...proxyOption(view.ctx.cluster));

/** With what this run was allowed: a run without completions shows nothing of one that fails. */
const allowed = ({ ctx: { cluster } }: RunView): readonly string[] =>
  cluster.allow.length === 0 ? [] : ['--allow', cluster.allow.join(',')];

/** The same run as a gate. */
export const gateAgain = (view: RunView): string => again(view, 'gate', ...allowed(view), ...proxyOption(view.ctx.cluster));

/** What a run is narrowed to; nothing given: the whole run. */
export interface Selection {
  readonly checks?: readonly string[];
  readonly identity?: string;
  readonly spec?: string;
}

/** Diagnoses again, with what this run was allowed. */
export function diagnoseAgain(view: RunView, { checks, identity, spec }: Selection): string {
  const narrowed = [
    ...(checks === undefined ? [] : ['--check', checks.join(',')]),
    ...(identity === undefined ? [] : ['--identity', quoted(identity)]),
    ...(spec === undefined ? [] : ['--spec', quoted(spec)]),
  ];
  return again(
    view,
    'diagnose',
    ...narrowed,
    ...allowed(view),
    ...proxyOption(view.ctx.cluster),
    ...(narrowed.length === 0 ? [] : ['--all']),
  );
}

export const scanKeys = (view: RunView, pattern: string): string =>
  redisCli(view, `--scan --pattern ${quoted(pattern)} --count 100 | head`);

/** Of a node, the balancer, or the neighbour that the part names. */
export function showCertificate({ ctx: { cluster } }: RunView, { node, entry, part }: TestCase): string {
  const neighbour = cluster.neighbours.find(({ name }) => name === part)?.probe;
  const place = node !== undefined ? cluster.nodes.find(({ id }) => id === node) : entry === 'balancer' ? cluster.entry : neighbour;
  const { hostname, port } = new URL(place?.url ?? 'https://ADDRESS');
  const name = place?.tls?.serverName ?? hostname;
  const through = opensslProxy(place?.url ?? '', cluster).map((word) => ` ${word}`);
  const connect = `openssl s_client${through.join('')} -connect ${quoted(`${hostname}:${port === '' ? '443' : port}`)} -servername ${quoted(name)} </dev/null`;
  return `${connect} | openssl x509 -noout -subject -issuer -dates -ext subjectAltName`;
}
