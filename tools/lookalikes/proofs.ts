import { randomUUID } from 'node:crypto';
import { queryAsRoot } from '../../packages/lab/src/components/stores/mysql-root.js';
import { sendRedis } from '../../packages/lab/src/components/stores/redis-commands.js';
import { sendUniqueChat, summarizeReply } from '../../packages/lab/src/faults/observe/chat.js';
import type { Lab, Proof } from '../../packages/lab/src/model/lab.js';
import { type Reply, send } from '../../packages/lab/src/support/send.js';

/** Returns the message of the error behind a failure, without the lab's advice around it. */
function errorText(error: unknown): string {
  return `error: ${String(error instanceof Error ? (error.cause ?? error) : error)}`;
}

/** Proves that a response, as `STATUS BODY`, or a failure, as `error: MESSAGE`, matches the pattern. */
export async function responds(what: string, reply: Promise<Reply>, pattern: RegExp): Promise<Proof> {
  const text = await reply.then(({ status, text: body }) => `${status} ${body}`, errorText);
  return { inForce: pattern.test(text), seen: `${what}: ${text.replaceAll(/\s+/g, ' ').slice(0, 160)}` };
}

/** The same for a statement or command, whose result is matched as JSON. */
export async function returns(what: string, result: Promise<unknown>, pattern: RegExp): Promise<Proof> {
  const text = await result.then((value) => JSON.stringify(value), errorText);
  return { inForce: pattern.test(text), seen: `${what}: ${text.slice(0, 160)}` };
}

/** Proves that some of several requests, but not all, get this status. */
export async function sometimesGets(status: number, count: number, request: () => Promise<Reply>): Promise<Proof> {
  const replies: Reply[] = [];
  while (replies.length < count) replies.push(await request());
  const matching = replies.filter((reply) => reply.status === status).map(summarizeReply);
  return { inForce: matching.length > 0 && matching.length < count, seen: `${matching.length} of ${count} requests: ${matching[0]}` };
}

export async function takesAtLeast(ms: number, what: string, work: () => Promise<unknown>): Promise<Proof> {
  const start = performance.now();
  await work();
  const tookMs = Math.round(performance.now() - start);
  return { inForce: tookMs >= ms, seen: `${what} takes ${tookMs} ms` };
}

export const allOf = (...proofs: readonly Proof[]): Proof => ({
  inForce: proofs.every(({ inForce }) => inForce),
  seen: proofs.map(({ seen }) => seen).join('; '),
});

/** Lists the models of the user admin. The node must look the token up in MySQL for that. */
export const listAsAdmin = (lab: Lab, url: string): Promise<Reply> => send(`${url}/api/u/admin/models`, { token: lab.token('admin') });

export function chatAsAdmin(lab: Lab, url: string): Promise<Reply> {
  const json = { model: 'alpha/chat-model', messages: [{ role: 'user', content: `lab ${randomUUID()}` }] };
  return send(`${url}/api/u/admin/chat/completions`, { token: lab.token('admin'), json });
}

/** Returns the URL of a node's own port, which bypasses every proxy. */
export function ownUrl(lab: Lab, node: string): string {
  const { host, port } = lab.node(node).own;
  return `http://${host}:${port}`;
}

/** Proves that a provider responds to a client that does not use the nodes' way to it. */
export function providerIsUp(lab: Lab, provider: string, path: string): Promise<Proof> {
  const { host, port } = lab.upstreams.endpoint(provider);
  const json = { model: 'chat-model', stream: false, prompt: 'hello', messages: [{ role: 'user', content: 'hello' }] };
  return responds(`${provider} itself`, send(`http://${host}:${port}${path}`, { json }), /^200/);
}

/** Sends one chat to a provider through the balancer. A second failure would start a cooldown. */
export const chatWith = (lab: Lab, provider: string): Promise<Reply> =>
  sendUniqueChat(lab, lab.balancer, { model: `${provider}/chat-model` });

/** Runs a statement with the address and account of a URL of the cluster file. */
export function queryMysql(url: string | undefined, sql = 'SELECT 1 AS ok'): Promise<unknown> {
  const { hostname: host, port, username: user, password, pathname } = new URL(url ?? '');
  return queryAsRoot(user, () => ({ host, port: Number(port), user, password, database: pathname.slice(1) })).root(sql);
}

/** Runs a command, without TLS, at the address of a URL of the cluster file. */
export function queryRedis(url: string | undefined, ...command: string[]): Promise<unknown> {
  const { hostname: host, port } = new URL(url ?? '');
  return sendRedis('redis.url', () => ({ host, port: Number(port) }))(0, ...command);
}
