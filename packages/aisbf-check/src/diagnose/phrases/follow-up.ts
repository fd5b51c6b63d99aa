import { opensslProxy, proxyOption } from '../../cluster-file/proxy-arguments.js';
import { targetAddressOf } from '../../cluster-file/target-address.js';
import { globalIdentities, userIdentities } from '../../engine/nodes.js';
import { toNode } from '../../engine/probes/http.js';
import type { RunView } from '../../judge/run-view.js';
import { commandSpecOf } from '../../model/command-probe.js';
import { destinationName } from '../../model/key.js';
import type { Destination, HttpRequest } from '../../model/probe-request.js';
import type { Secret } from '../../model/secret.js';
import { shellQuote, shellRedisUrl, shellSecret } from '../../model/shell-quote.js';
import type { TestCase } from '../../model/test-case.js';
import { permissionsOfRun, toolCommand } from '../../model/tool-command.js';
import { commentOnFirstFailure } from '../facts/expected-status.js';
import { curlTarget, headerOptions } from './curl.js';

// The commands refer to secrets by variable or file, so they run as printed.

/** Prints how to enable a provider on every node, which also ends its cooldown and clears its count of failures. */
export const EXPLAIN_ENABLING = 'aisbf-check explain end-a-cooldown';

const urlOf = (view: RunView, node: string): string => view.ctx.cluster.nodes.find(({ id }) => id === node)?.url ?? '';

const BALANCER: Destination = { kind: 'balancer' };

function curl({ ctx: { cluster } }: RunView, to: Destination, path: string, token: Secret | undefined): string {
  const authorization = token === undefined ? '' : `-H "Authorization: Bearer ${shellSecret(token.name)}" `;
  const target = targetAddressOf(to, cluster) ?? { url: '' };
  const { url, words } = curlTarget(target, path, cluster);
  const options = [...words, ...headerOptions(target)].map((word) => `${word} `).join('');
  return `curl -sS -i -m 10 ${options}${authorization}${shellQuote(url)}`;
}

/** Returns a shell comment with the result that this GET request had in the run. `address` is a node id or `balancer`. */
function resultComment(view: RunView, address: string, path: string, token: Secret | undefined): string {
  const id = view.ctx.cluster.identities.find((identity) => identity.token === token)?.id;
  const hasToken = ({ bearer }: HttpRequest) =>
    id === undefined ? bearer.kind === 'none' : bearer.kind === 'identity' && bearer.id === id;
  const isSameRequest = (request: HttpRequest): boolean =>
    request.method === 'GET' && request.path === path && destinationName(request.to) === address && hasToken(request);
  return commentOnFirstFailure(view, isSameRequest);
}

const nodeGetCommand = (view: RunView, node: string, path: string, token: Secret | undefined): string =>
  `${curl(view, toNode(node), path, token)}${resultComment(view, node, path, token)}`;

/** If the health endpoint needs a global token and none is declared, the public root is used. */
function healthPathAndToken(view: RunView): readonly [path: string, token: Secret | undefined] {
  const { health, root } = view.ctx.contract.endpoints;
  if (health.auth === 'open') return [health.path, undefined];
  const token = globalIdentities(view.ctx.cluster)[0]?.token;
  return [token === undefined ? root.path : health.path, token];
}

export const healthCommand = (view: RunView, node: string): string => nodeGetCommand(view, node, ...healthPathAndToken(view));

export function balancerLoopCommand(view: RunView, times: number, pauseSeconds = 0): string {
  const { path } = view.ctx.contract.endpoints.root;
  const request = curl(view, BALANCER, path, undefined);
  const pause = pauseSeconds === 0 ? '' : `sleep ${pauseSeconds}; `;
  return `for i in $(seq ${times}); do ${request}; ${pause}done${resultComment(view, 'balancer', path, undefined)}`;
}

/** The loop sends this tool's User-Agent, because a firewall may filter on it. */
export function balancerReadLoopCommand(view: RunView, { path, bearer }: HttpRequest, times: number): string {
  const { identities } = view.ctx.cluster;
  const token = identities.find(({ id }) => bearer.kind === 'identity' && id === bearer.id)?.token;
  const request = curl(view, BALANCER, path, token).replace('curl -sS', 'curl -sS -A aisbf-check');
  return `for i in $(seq ${times}); do ${request}; done${resultComment(view, 'balancer', path, token)}`;
}

export function responseLengthCommand(view: RunView, { to, path, bearer }: HttpRequest): string {
  const { identities } = view.ctx.cluster;
  const token = identities.find(({ id }) => bearer.kind === 'identity' && id === bearer.id)?.token;
  return printingSize(curl(view, to, path, token));
}

export function misdeliveryCommand(view: RunView, owner: string | undefined, path: string): string {
  const { identities } = view.ctx.cluster;
  const token = identities.find(({ id }) => id === owner)?.token;
  const address = `${path}?aisbf-check=again`;
  const withToken = curl(view, BALANCER, address, token);
  return `for i in 1 2 3 4; do ${withToken}; done; ${curl(view, BALANCER, address, undefined)}; # the last one has no token and must be rejected`;
}

const printingStatus = (command: string): string => command.replace('curl -sS -i', "curl -sS -o /dev/null -w '%{http_code}\\n'");

const curlRoot = (view: RunView, node: string): string => curl(view, toNode(node), view.ctx.contract.endpoints.root.path, undefined);

const printingSize = (command: string): string =>
  command.replace('curl -sS -i', "curl -sS -o /dev/null -w '%{http_code} %{size_download} bytes\\n'");

/** Returns a loop that prints status and size of 20 health responses, so that malformed ones stand out. */
export const healthLoopCommand = (view: RunView, node: string): string =>
  `for i in $(seq 20); do ${printingSize(curl(view, toNode(node), ...healthPathAndToken(view)))}; done`;

export const nodeLoopCommand = (view: RunView, node: string): string =>
  `for i in $(seq 60); do ${printingStatus(curlRoot(view, node))}; sleep 1; done; # only 200 on a healthy node`;

export const concurrentRequestsCommand = (view: RunView, node: string, times: number): string =>
  `for i in $(seq ${times}); do ${printingStatus(curlRoot(view, node))} & done; wait; # some 503 here, only 200 on a healthy node`;

/** Returns a loop that sends a user's token 20 times. Each request opens a new connection, which another worker may take. */
export function tokenLoopCommand(view: RunView, node: string): string {
  const user = userIdentities(view.ctx.cluster)[0];
  const path = view.ctx.contract.userProbe(user?.username ?? '').path;
  return `for i in $(seq 20); do ${printingStatus(curl(view, toNode(node), path, user?.token))}; done; # the statuses differ here, and are all the same on a healthy node`;
}

/** Returns a command that provokes a long response: a chat without a model, whose validation error echoes the whole padded body. */
export function longResponseCommand(view: RunView, node: string): string {
  const { cluster, contract } = view.ctx;
  const identity = [...globalIdentities(cluster), ...userIdentities(cluster)][0];
  const chat = curl(view, toNode(node), contract.chatPath(identity?.username), identity?.token);
  return `printf '{"padding":"%03000d"}' 0 | ${chat} -H 'content-type: application/json' -d @-; # stalls here, a healthy node responds at once`;
}

/** Returns the request with which the check `identities` tests whether a node accepts an identity. */
export function identityProbeCommand(view: RunView, node: string, id: string): string {
  const { cluster, contract } = view.ctx;
  const identity = cluster.identities.find((declared) => declared.id === id);
  const isUser = identity?.kind === 'user' && identity.username !== undefined;
  const path = isUser ? contract.userProbe(identity.username ?? '').path : contract.endpoints[contract.tokenProbe].path;
  return nodeGetCommand(view, node, path, identity?.token);
}

export const dnsLookupCommand = (view: RunView, node: string): string =>
  `getent hosts ${shellQuote(new URL(urlOf(view, node) || 'http://NODE').hostname)}`;

export function redisCli({ ctx: { cluster } }: RunView, command: string): string {
  const { redis } = cluster;
  return `redis-cli -u "${redis === undefined ? '' : shellRedisUrl(redis)}" ${command}`;
}

export const rerunDoctorCommand = (view: RunView): string => toolCommand(view.ctx.cluster, 'doctor', ...proxyOption(view.ctx.cluster));

export const rerunGateCommand = (view: RunView): string =>
  toolCommand(view.ctx.cluster, 'gate', ...permissionsOfRun(view.ctx.cluster), ...proxyOption(view.ctx.cluster));

/** The filters that narrow a run. An empty selection runs everything. */
export interface Selection {
  readonly checks?: readonly string[];
  readonly identity?: string;
  readonly spec?: string;
}

const CHECKS_THAT_CHOOSE_A_ROUTE = ['shared-cache', 'shared-database', 'isolation'];

/** A filter would drop the command after `--`, and with it the routes that it gives to these checks. */
const mayNeedCommand = ({ ctx, cases }: RunView, checks: readonly string[]): boolean =>
  commandSpecOf(ctx.cluster) !== undefined &&
  cases.some(({ test }) => checks.includes(test.check) && (test.route !== undefined || CHECKS_THAT_CHOOSE_A_ROUTE.includes(test.check)));

export function rerunDiagnoseCommand(view: RunView, { checks, identity, spec }: Selection): string {
  const keepsCommand = mayNeedCommand(view, checks ?? []);
  const filterOptions = [
    ...(checks === undefined ? [] : ['--check', shellQuote(checks.join(','))]),
    ...(identity === undefined ? [] : ['--identity', shellQuote(identity)]),
    ...(spec === undefined || spec === commandSpecOf(view.ctx.cluster)?.name ? [] : ['--spec', shellQuote(spec)]),
  ];
  return toolCommand(
    view.ctx.cluster,
    'diagnose',
    ...(keepsCommand ? [] : filterOptions),
    ...permissionsOfRun(view.ctx.cluster),
    ...proxyOption(view.ctx.cluster),
    ...(filterOptions.length === 0 ? [] : ['--all']),
  );
}

export const scanKeysCommand = (view: RunView, pattern: string): string => redisCli(view, `--scan --pattern ${shellQuote(pattern)} | head`);

/** Returns a command that prints the certificate of a test case's target: a node, the balancer, or a neighbouring environment named by `part`. */
export function showCertificateCommand({ ctx: { cluster } }: RunView, { node, entry, part }: TestCase): string {
  const neighbour = cluster.neighbours.find(({ name }) => name === part)?.probe;
  const targetWithoutNode = entry === 'balancer' ? cluster.entry : neighbour;
  const target = node === undefined ? targetWithoutNode : cluster.nodes.find(({ id }) => id === node);
  const { hostname, port } = new URL(target?.url ?? 'https://ADDRESS');
  const name = target?.tls?.serverName ?? hostname;
  const proxyArguments = opensslProxy(target?.url ?? '', cluster).map((word) => ` ${word}`);
  const connect = `openssl s_client${proxyArguments.join('')} -connect ${shellQuote(`${hostname}:${port === '' ? '443' : port}`)} -servername ${shellQuote(name)} </dev/null`;
  return `${connect} | openssl x509 -noout -subject -issuer -dates -ext subjectAltName`;
}
