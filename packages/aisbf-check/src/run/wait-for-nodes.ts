import { setTimeout as sleep } from 'node:timers/promises';
import { clamp, compact, groupBy, partition } from 'es-toolkit';
import type { Cluster, ClusterNode } from '../cluster-file/cluster.js';
import { answerLimitOf, hostOf, nodeLabel, shortageOf } from '../cluster-file/dns-names.js';
import { withCurrentNodes } from '../cluster-file/resolve-nodes.js';
import { probedNodes } from '../engine/nodes.js';
import type { Rollout } from '../model/rollout.js';
import { type NodeState, readNodeStates } from './node-states.js';

export interface WaitOptions {
  readonly waitMs: number;
  /** The ids of the nodes to wait for. The default is all. */
  readonly nodes?: readonly string[] | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Receives a line whenever the reason to wait changes, and one at the end. */
  readonly say: (line: string) => void;
}

const INTERVAL_MS = 2_000;
const MIN_ROUND_MS = 5_000;
/** A node that needs longer is not ready. A healthy one may first have to finish the chats of applications. */
const MAX_ROUND_MS = 60_000;
/** A rolling update looks complete for a moment between two steps, so a ready cluster must stay as it is for this long. */
const SETTLE_MS = 5_000;
/** More addresses than `count` are the usual sign of a rolling update. They are accepted in the end, because an autoscaler adds nodes too. */
const SETTLE_WITH_SURPLUS_MS = 30_000;

const labelsOf = (states: readonly NodeState[]): string => states.map(({ node }) => nodeLabel(node)).join(', ');

function versionObstacles({ release }: Cluster, states: readonly NodeState[]): readonly string[] {
  const known = states.filter(({ version }) => version !== undefined);
  const groups = Object.entries(groupBy(known, ({ version = '' }) => version));
  const listed = groups.filter(([version]) => version !== release).map(([version, group]) => `${version} on ${labelsOf(group)}`);
  if (release !== undefined) return listed.length === 0 ? [] : [`release ${release} is declared, but found ${listed.join(' and ')}`];
  return groups.length > 1 ? [`versions differ: ${listed.join(' and ')}`] : [];
}

/** Returns the reasons why a rollout is not over. */
export const obstaclesOf = (cluster: Cluster, states: readonly NodeState[]): readonly string[] => [
  ...(cluster.dns ?? []).filter(shortageOf).flatMap((name) => compact([shortageOf(name), answerLimitOf(name)])),
  ...states.flatMap(({ node, problem }) => (problem === undefined ? [] : [`${nodeLabel(node)} is not ready (${problem})`])),
  ...versionObstacles(cluster, states),
];

function settling({ dns = [] }: Cluster): { readonly ms: number; readonly text: string } {
  const surplus = dns.find(({ count, addresses = [] }) => count !== undefined && addresses.length > count);
  const ms = surplus === undefined ? SETTLE_MS : SETTLE_WITH_SURPLUS_MS;
  const why = surplus === undefined ? '' : `, because ${hostOf(surplus.url)} has more than ${surplus.count} addresses`;
  return { ms, text: `the nodes are ready, and must stay ready for ${ms / 1000} s${why}` };
}

function readyText(states: readonly NodeState[]): string {
  const version = states.find((state) => state.version !== undefined)?.version;
  const nodes = states.length === 1 ? '1 node' : `${states.length} nodes`;
  const unread = states.filter((state) => state.version === undefined);
  if (version === undefined) return `${nodes}, whose versions cannot be read without a valid global token`;
  return `${nodes} on ${version}${unread.length === 0 ? '' : `; the version of ${labelsOf(unread)} cannot be read`}`;
}

/** A node that was merely slow to respond has not changed. */
function rolloutOf(rounds: readonly (readonly NodeState[])[]): Rollout {
  const keyOf = ({ node }: NodeState): string => (node.dns === undefined ? node.id : node.url);
  const histories = groupBy(rounds.flat(), keyOf);
  const [changed, unchanged] = partition(rounds.at(-1) ?? [], (state) => {
    const history = histories[keyOf(state)] ?? [];
    const versions = new Set(history.flatMap(({ version }) => version ?? []));
    return history.length < rounds.length || versions.size > 1 || history.some(({ isDown }) => isDown !== state.isDown);
  });
  return { changed: changed.map(({ node }) => node.id), unchanged: unchanged.map(({ node }) => node.id) };
}

export interface Waited {
  /** The cluster with the nodes of the last lookup, whether they are ready or not. */
  readonly cluster: Cluster;
  readonly rollout?: Rollout;
}

/** Waits until all nodes are there, respond and run one version, or until the time is up. It only reads the version of each node. */
export async function waitForNodes(declared: Cluster, { waitMs, nodes, signal, say }: WaitOptions): Promise<Waited> {
  const startedMs = performance.now();
  const elapsedMs = (): number => performance.now() - startedMs;
  const elapsed = (): string => `${Math.round(elapsedMs() / 1000)} s`;
  const isAwaited = ({ id }: ClusterNode): boolean => nodes?.includes(id) ?? true;
  let last: { readonly state: string; readonly sinceMs: number; readonly reason: string } | undefined;
  const rounds: (readonly NodeState[])[] = [];
  for (;;) {
    const cluster = await withCurrentNodes(declared);
    const roundMs = Math.round(clamp(waitMs - elapsedMs(), MIN_ROUND_MS, MAX_ROUND_MS));
    const states = await readNodeStates(cluster, probedNodes(cluster).filter(isAwaited), roundMs, signal);
    if (signal?.aborted) return { cluster };
    rounds.push(states);
    const obstacles = obstaclesOf(cluster, states);
    const state = JSON.stringify([obstacles, states.map(({ node, version }) => [node.url, version])]);
    const sinceMs = state === last?.state ? last.sinceMs : elapsedMs();
    const settle = settling(cluster);
    const isTimeUp = elapsedMs() >= waitMs;
    if (obstacles.length === 0 && (isTimeUp || elapsedMs() - sinceMs >= settle.ms)) {
      say(`Ready after ${elapsed()}: ${readyText(states)}.`);
      return { cluster, rollout: rolloutOf(rounds) };
    }
    const reason = obstacles.length === 0 ? settle.text : obstacles.join('; ');
    if (isTimeUp) {
      say(`Stopped waiting after ${elapsed()}: ${reason}. Testing the cluster as it is.`);
      return { cluster, rollout: rolloutOf(rounds) };
    }
    if (reason !== last?.reason) say(`Waiting (${elapsed()}): ${reason}.`);
    last = { state, sinceMs, reason };
    const pauseMs = Math.max(0, Math.min(INTERVAL_MS, waitMs - elapsedMs()));
    await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
  }
}
