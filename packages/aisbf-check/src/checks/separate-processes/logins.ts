import { lockMeaning } from '../../contracts/dashboard.js';
import { digest } from '../../model/key.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { attempt, type Judging, type Responses, together } from '../core/judging.js';
import { answered } from '../core/responses.js';
import { failedLogin } from '../probes/dashboard.js';
import type { Separation } from './kind.js';

/**
 * The proof for nodes that reading does not tell apart, where writing is allowed. A node counts failed logins by name, in its process and nowhere
 * else, and locks a name after a number of them. So each node is sent more than half of that number under one made-up name: a node that locks
 * it then has counted what another was sent, and they are one process.
 */
interface Numbers {
  /** So many failed logins lock a name. */
  readonly most: number;
  /** Each node gets so many of the shared name: too few for one process, enough for two that are one. */
  readonly shared: number;
}

const numbersOf = (ctx: CheckContext): Numbers => {
  const most = ctx.contract.dashboard.lockout.failures;
  return { most, shared: Math.floor(most / 2) + 1 };
};

/** Groups that are looked for one by one; what is left after them is uncertain. */
const MAX_GROUPS = 3;

const made = (ctx: CheckContext, of: string): string => `aisbf-check-${digest([ctx.seed, of, 'login'], 10)}`;

const logins = (ctx: CheckContext, node: string, name: string, from: number, to: number): readonly HttpRequest[] =>
  Array.from({ length: Math.max(0, to - from + 1) }, (_, index) => failedLogin(ctx, node, name, String(from + index)));

/** The logins under the name that all nodes are sent, by their numbers. */
const sharedLogins = (ctx: CheckContext, node: string, from: number, to: number): readonly HttpRequest[] =>
  logins(ctx, node, made(ctx, 'every node'), from, to);

/** The logins under a name that belongs to one node: enough to lock it there. */
const ownLogins = (ctx: CheckContext, node: string): readonly HttpRequest[] => logins(ctx, node, made(ctx, node), 1, numbersOf(ctx).most);

/** The name of one node, tried on another. */
const crossedLogin = (ctx: CheckContext, on: string, of: string): HttpRequest => failedLogin(ctx, on, made(ctx, of), `of ${of}`);

interface Reply {
  readonly meaning: 'refused' | 'locked' | 'unseen';
  /** The address that the node gives as its own. */
  readonly origin: string | undefined;
}

function* tryLogin(request: HttpRequest): Judging<Reply> {
  const response = yield* attempt(answered(request));
  if (response.kind === 'ended') return { meaning: 'unseen', origin: undefined };
  const { meaning, origin } = lockMeaning(response.value.view, response.value.http.headers['location']);
  return { meaning: meaning === 'unknown' ? 'unseen' : meaning, origin };
}

const tryLogins = (requests: readonly HttpRequest[]): Judging<readonly Reply[]> => together(requests.map(tryLogin));

/** Which of the suspects count together: a name that was locked through one of them is locked through the others. */
function* groupsAmong(ctx: CheckContext, suspects: readonly string[]): Judging<readonly (readonly string[])[]> {
  const groups: (readonly string[])[] = [];
  let left = suspects;
  for (let turn = 0; turn < MAX_GROUPS && left.length > 1; turn += 1) {
    const [anchor = '', ...others] = left;
    left = others;
    const before = yield* tryLogins(ownLogins(ctx, anchor));
    // A node that locks a name sooner than it should locked the shared one by itself as well.
    if (before.some(({ meaning }) => meaning !== 'refused')) continue;
    const crossed = yield* tryLogins(others.map((other) => crossedLogin(ctx, other, anchor)));
    const same = others.filter((_, at) => crossed[at]?.meaning === 'locked');
    if (same.length > 0) groups.push([anchor, ...same]);
    left = others.filter((other) => !same.includes(other));
  }
  return groups;
}

/** Which of these nodes are one process, by failed logins. */
export function* proveByLogins(ctx: CheckContext, nodes: readonly string[]): Judging<ReadonlyMap<string, Separation>> {
  const { most, shared: times } = numbersOf(ctx);
  const replies = new Map<string, readonly Reply[]>(nodes.map((node) => [node, []]));
  const send = function* (to: readonly string[], from: number, last: number): Judging<void> {
    const came = yield* together(to.map((node) => tryLogins(sharedLogins(ctx, node, from, last))));
    to.forEach((node, at) => void replies.set(node, [...(replies.get(node) ?? []), ...(came[at] ?? [])]));
  };
  yield* send(nodes, 1, 1);
  // Only a node that refuses the first in its own words is sent more.
  const counting = nodes.filter((node) => replies.get(node)?.[0]?.meaning === 'refused');
  yield* send(counting, 2, times);
  yield* send(counting, times + 1, times + 1);
  const suspects = counting.filter((node) => replies.get(node)?.at(-1)?.meaning === 'locked');
  const groups = yield* groupsAmong(ctx, suspects);
  const alone = counting.filter((node) => !suspects.includes(node));
  yield* send(alone, times + 2, most);
  // The last only after the others were counted: what is under way at once may all be let through.
  yield* send(alone, most + 1, most + 1);

  const separationOf = (node: string): Separation => {
    if (!counting.includes(node)) return { kind: 'unseen' };
    const all = replies.get(node) ?? [];
    const origins = [...new Set(all.flatMap(({ origin }) => origin ?? []))];
    const group = groups.find((one) => one.includes(node));
    if (group !== undefined) return { kind: 'one-process', nodes: group, origins, proven: true };
    if (suspects.includes(node)) return { kind: 'uncertain' };
    if (all.slice(0, times + 1).some(({ meaning }) => meaning !== 'refused')) return { kind: 'unseen' };
    if (origins.length > 1) return { kind: 'several', processes: origins.length, origins, leadsTo: [] };
    const after = all.slice(times + 1).map(({ meaning }) => meaning);
    if (after.includes('locked')) return { kind: 'separate', by: 'logins' };
    return { kind: after.includes('unseen') ? 'unseen' : 'uncounted' };
  };
  return new Map(nodes.map((node) => [node, separationOf(node)]));
}

/** Keys of the logins that one node was sent, the decisive ones first. */
export function loginEvidence(ctx: CheckContext, responses: Responses, node: string, group: readonly string[]): readonly string[] {
  const { most } = numbersOf(ctx);
  const between = group.flatMap((of) => [crossedLogin(ctx, node, of), ...ownLogins(ctx, of)]);
  return [...between, ...sharedLogins(ctx, node, 1, most + 1)].map(({ key }) => key).filter((key) => responses.get(key) !== undefined);
}

/** The most that one node is sent: the shared name to its lock, a name of its own, and those of other groups. */
export const mostLogins = (ctx: CheckContext): number => 2 * numbersOf(ctx).most + 1 + MAX_GROUPS;
