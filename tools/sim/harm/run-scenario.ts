import { groupBy, mapValues, uniq } from 'es-toolkit';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import { planDocument } from '../../../packages/aisbf-check/src/cli/cluster-run/dry-run.js';
import { plannedTimeout } from '../../../packages/aisbf-check/src/cli/cluster-run/planned-timeout.js';
import { runChecks, withPermissions } from '../../../packages/aisbf-check/src/run/run-checks.js';
import { drive, now, resetClock, until } from '../clock.js';
import { randomOf } from '../world/draw.js';
import { GLOBAL_TOKEN } from '../world/nodes.js';
import { addAdmin, resetStores } from '../world/stores.js';
import { BALANCER_PORT, setCurrentWorld } from '../world/world.js';
import { clusterOf } from './files.js';
import type { Chat, Outcome } from './outcome.js';
import { GATE_START_MS, type GateKeys, nodeIdsOf, type Scenario } from './scenario.js';
import { SharedCluster } from './shared-cluster.js';
import { sendTraffic } from './traffic.js';

const isFromGate = ({ from }: Pick<Chat, 'from'>): boolean => from === 'gate';

function openCluster(scenario: Scenario): SharedCluster {
  resetClock();
  resetStores();
  addAdmin();
  Math.random = randomOf(scenario.seed ?? 0, 1);
  const cluster = new SharedCluster(scenario);
  setCurrentWorld(cluster);
  return cluster;
}

const CLIENT_ROUNDS = 6;

async function runPlainClient(scenario: Scenario): Promise<readonly Chat[]> {
  if (scenario.clientRequests === undefined) return [];
  const cluster = openCluster(scenario);
  const headers = { authorization: `Bearer ${GLOBAL_TOKEN}`, 'content-type': 'application/json' };
  const ports = nodeIdsOf(scenario).flatMap((_, index) => Array<number>(CLIENT_ROUNDS).fill(BALANCER_PORT + index + 1));
  for (const { model, prompt, stream } of scenario.clientRequests) {
    for (const port of ports) {
      const messages = [{ role: 'user', content: `${prompt} Customer ${cluster.chats.length}.` }];
      const body = JSON.stringify({ model, stream, messages });
      await drive(cluster.send({ port, method: 'POST', path: '/api/v1/chat/completions', headers, body }, 0));
    }
  }
  return cluster.chats;
}

async function besideTraffic<T>(scenario: Scenario, work: (cluster: SharedCluster) => Promise<T>) {
  const cluster = openCluster(scenario);
  const done = until(GATE_START_MS).then(async () => ({ result: await work(cluster), endMs: now() }));
  await drive(sendTraffic(cluster, done));
  return { ...(await done), chats: cluster.chats };
}

type OfGate = Omit<Outcome, 'cooldowns' | 'chats' | 'chatsWithoutGate' | 'clientChats'>;

/** Loading the cluster file takes real time, so it must end before the virtual clock runs. */
async function prepareGate(scenario: Scenario, index: number): Promise<(world: SharedCluster) => Promise<OfGate>> {
  const { quick = true, allow = ['spends'], ...options } = scenario.options ?? {};
  const cluster = withPermissions(await clusterOf(scenario), allow);
  const selected = { checks: allChecks, quick };
  const timeoutMs = options.timeoutMs ?? (await plannedTimeout(cluster, selected));
  const plan = planDocument(cluster, selected);
  return async (world) => {
    const before = { ms: now(), chats: world.chats.length, listings: world.listings.length, locks: world.newLocks.length };
    const warnings: string[] = [];
    const onWarning = (text: string) => warnings.push(text);
    const { document, view } = await runChecks({ ...options, cluster, quick, timeoutMs, seed: `sim${index || ''}`, onWarning });
    const gateChats = world.chats.slice(before.chats).filter(isFromGate);
    const ownLocks = groupBy(world.newLocks.slice(before.locks).filter(isFromGate), ({ node }) => node);
    return {
      exitCode: document.exitCode,
      findings: document.findings,
      document,
      results: view.cases,
      record: view.record,
      seconds: (now() - before.ms) / 1000,
      warnings,
      plannedChats: plan.usual.completions,
      plannedPace: plan.pace,
      gateChats,
      calls: gateChats.flatMap(({ calls }) => calls),
      listings: world.listings.slice(before.listings).filter(isFromGate),
      locks: world.locks,
      ownLocks: mapValues(ownLocks, (locks) => locks.map(({ provider }) => provider)),
    };
  };
}

/** Runs the applications beside the gates, which follow each other at once, and then on a new cluster without them. */
export async function runScenario(scenario: Scenario, gates: readonly GateKeys[]): Promise<readonly Outcome[]> {
  const prepared: Awaited<ReturnType<typeof prepareGate>>[] = [];
  for (const [index, keys] of gates.entries()) prepared.push(await prepareGate({ ...scenario, ...keys }, index));
  const { result, endMs, chats } = await besideTraffic(scenario, async (world) => {
    const outcomes: OfGate[] = [];
    for (const runGate of prepared) outcomes.push(await runGate(world));
    return outcomes;
  });
  const withoutGate = await besideTraffic(scenario, () => until(endMs));
  const cooldowns = uniq(chats.flatMap((chat) => chat.cooldowns));
  const clientChats = await runPlainClient(scenario);
  return result.map((ofGate) => ({ ...ofGate, cooldowns, chats, chatsWithoutGate: withoutGate.chats, clientChats }));
}
