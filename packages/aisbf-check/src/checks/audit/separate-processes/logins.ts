import { classifyFailedLogin } from '../../../contracts/dashboard.js';
import type { CheckContext } from '../../../engine/check.js';
import { attempt, type Judging, type Responses, together } from '../../../engine/judging.js';
import { failedLoginRequest } from '../../../engine/probes/dashboard.js';
import { answered } from '../../../engine/responses.js';
import { digest } from '../../../model/key.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import type { Separation } from './kind.js';

// Uses failed logins to prove which nodes are one process. Each process counts failed logins by user name, and locks a name at a threshold.
// All nodes get failed logins under the same made-up name, each node just over half the threshold. If a node then locks the name, it must
// have counted another node's logins too. Such a node is a "suspect".

interface LoginCounts {
  /** The number of failed logins that locks a name. */
  readonly threshold: number;
  /** The number of logins that each node gets under the shared name: too few to lock it, unless 2 nodes are one process. */
  readonly perNode: number;
}

const loginCountsOf = (ctx: CheckContext): LoginCounts => {
  const threshold = ctx.contract.dashboard.lockout.failures;
  return { threshold, perNode: Math.floor(threshold / 2) + 1 };
};

/** The maximum number of groups (nodes that are one process) to identify. Any remaining suspects are reported as uncertain. */
const MAX_GROUPS = 3;

const loginName = (ctx: CheckContext, owner: string): string => `aisbf-check-${digest([ctx.seed, owner, 'login'], 10)}`;

const logins = (ctx: CheckContext, node: string, name: string, from: number, to: number): readonly HttpRequest[] =>
  Array.from({ length: Math.max(0, to - from + 1) }, (_, index) => failedLoginRequest(ctx, node, name, String(from + index)));

const sharedLogins = (ctx: CheckContext, node: string, from: number, to: number): readonly HttpRequest[] =>
  logins(ctx, node, loginName(ctx, 'every node'), from, to);

/** Builds enough logins to lock a name that is used for this node only. */
const ownLogins = (ctx: CheckContext, node: string): readonly HttpRequest[] =>
  logins(ctx, node, loginName(ctx, node), 1, loginCountsOf(ctx).threshold);

const loginUnderOwnersName = (ctx: CheckContext, target: string, owner: string): HttpRequest =>
  failedLoginRequest(ctx, target, loginName(ctx, owner), `of ${owner}`);

interface Reply {
  /** Whether the node refused the login as usual, reported the name as locked, or did not respond as AISBF does (`unseen`). */
  readonly meaning: 'refused' | 'locked' | 'unseen';
  /** The address that the node reports for itself in its redirect. */
  readonly origin: string | undefined;
}

function* tryLogin(request: HttpRequest): Judging<Reply> {
  const response = yield* attempt(answered(request));
  if (response.kind === 'ended') return { meaning: 'unseen', origin: undefined };
  const { meaning, origin } = classifyFailedLogin(response.value.view, response.value.http.headers['location']);
  return { meaning: meaning === 'unknown' ? 'unseen' : meaning, origin };
}

const tryLogins = (requests: readonly HttpRequest[]): Judging<readonly Reply[]> => together(requests.map(tryLogin));

/** Groups the suspects by process: a name that was locked through one node of a group is also locked on the others. */
function* groupsAmong(ctx: CheckContext, suspects: readonly string[]): Judging<readonly (readonly string[])[]> {
  const groups: (readonly string[])[] = [];
  let remaining = suspects;
  for (let round = 0; round < MAX_GROUPS && remaining.length > 1; round += 1) {
    const [anchor = '', ...others] = remaining;
    remaining = others;
    const lockingReplies = yield* tryLogins(ownLogins(ctx, anchor));
    // This node locked its own name too early. So it may also have locked the shared name without another node's logins.
    if (lockingReplies.some(({ meaning }) => meaning !== 'refused')) continue;
    const repliesOfOthers = yield* tryLogins(others.map((other) => loginUnderOwnersName(ctx, other, anchor)));
    const sameProcess = others.filter((_, index) => repliesOfOthers[index]?.meaning === 'locked');
    if (sameProcess.length > 0) groups.push([anchor, ...sameProcess]);
    remaining = others.filter((other) => !sameProcess.includes(other));
  }
  return groups;
}

export function* proveByLogins(ctx: CheckContext, nodes: readonly string[]): Judging<ReadonlyMap<string, Separation>> {
  const { threshold, perNode } = loginCountsOf(ctx);
  const replies = new Map<string, readonly Reply[]>(nodes.map((node) => [node, []]));
  const send = function* (targets: readonly string[], from: number, to: number): Judging<void> {
    const newReplies = yield* together(targets.map((node) => tryLogins(sharedLogins(ctx, node, from, to))));
    for (const [index, node] of targets.entries()) replies.set(node, [...(replies.get(node) ?? []), ...(newReplies[index] ?? [])]);
  };
  yield* send(nodes, 1, 1);
  // Only a node that rejects the first login as AISBF does gets more.
  const refusingNodes = nodes.filter((node) => replies.get(node)?.[0]?.meaning === 'refused');
  yield* send(refusingNodes, 2, perNode);
  // One more login shows whether the name is locked already.
  yield* send(refusingNodes, perNode + 1, perNode + 1);
  const suspects = refusingNodes.filter((node) => replies.get(node)?.at(-1)?.meaning === 'locked');
  const groups = yield* groupsAmong(ctx, suspects);
  const nonSuspects = refusingNodes.filter((node) => !suspects.includes(node));
  // The remaining nodes get logins up to the threshold, to confirm that they count failed logins at all.
  yield* send(nonSuspects, perNode + 2, threshold);
  // The last login is sent only after the earlier logins are counted, because concurrent logins may all pass the lockout.
  yield* send(nonSuspects, threshold + 1, threshold + 1);

  const separationOf = (node: string): Separation => {
    if (!refusingNodes.includes(node)) return { kind: 'unseen' };
    const nodeReplies = replies.get(node) ?? [];
    const origins = [...new Set(nodeReplies.flatMap(({ origin }) => origin ?? []))];
    const group = groups.find((one) => one.includes(node));
    if (group !== undefined) return { kind: 'one-process', nodes: group, origins, proven: true };
    if (suspects.includes(node)) return { kind: 'uncertain' };
    const earlyReplies = nodeReplies.slice(0, perNode + 1);
    if (earlyReplies.some(({ meaning }) => meaning !== 'refused')) return { kind: 'unseen' };
    if (origins.length > 1) return { kind: 'several', processes: origins.length, origins, leadsTo: [] };
    const laterReplies = nodeReplies.slice(perNode + 1).map(({ meaning }) => meaning);
    if (laterReplies.includes('locked')) return { kind: 'separate', by: 'logins' };
    return { kind: laterReplies.includes('unseen') ? 'unseen' : 'uncounted' };
  };
  return new Map(nodes.map((node) => [node, separationOf(node)]));
}

/** Returns the keys of the logins that were sent to a node, the decisive ones first. */
export function loginEvidence(ctx: CheckContext, responses: Responses, node: string, group: readonly string[]): readonly string[] {
  const { threshold } = loginCountsOf(ctx);
  const groupLogins = group.flatMap((owner) => [loginUnderOwnersName(ctx, node, owner), ...ownLogins(ctx, owner)]);
  const keys = [...groupLogins, ...sharedLogins(ctx, node, 1, threshold + 1)].map(({ key }) => key);
  return keys.filter((key) => responses.get(key) !== undefined);
}

export function maxLoginsPerNode(ctx: CheckContext): number {
  const { threshold } = loginCountsOf(ctx);
  const underSharedName = threshold + 1;
  const underOwnName = threshold;
  const underOtherNodesNames = MAX_GROUPS;
  return underSharedName + underOwnName + underOtherNodesNames;
}
