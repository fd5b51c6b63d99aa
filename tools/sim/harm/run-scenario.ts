import { uniq } from 'es-toolkit';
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
import { nodeIdsOf, type Scenario } from './scenario.js';
import { SharedCluster } from './shared-cluster.js';
import { sendTraffic } from './traffic.js';

/** Busy applications have been calling for this long when the gate begins. */
const GATE_START_MS = 10_000;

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

async function besideTraffic<T>(scenario: Scenario, work: () => Promise<T>) {
  const cluster = openCluster(scenario);
  const done = until(GATE_START_MS).then(async () => ({ result: await work(), endMs: now() }));
  await drive(sendTraffic(cluster, done));
  return { ...(await done), chats: cluster.chats };
}

/** Runs the applications beside the gate, and then on a new cluster without it. */
export async function runScenario(scenario: Scenario): Promise<Outcome> {
  const { quick = true, allow = ['spends'], ...options } = scenario.options ?? {};
  const cluster = withPermissions(await clusterOf(scenario), allow);
  const selected = { checks: allChecks, quick };
  const timeoutMs = options.timeoutMs ?? (await plannedTimeout(cluster, selected));
  const warnings: string[] = [];
  const runOptions = { ...options, cluster, quick, timeoutMs, seed: 'sim', onWarning: (text: string) => warnings.push(text) };
  const { result, endMs, chats } = await besideTraffic(scenario, () => runChecks(runOptions));
  const withoutGate = await besideTraffic(scenario, () => until(endMs));
  const { document, view } = result;
  const gateChats = chats.filter(({ from }) => from === 'gate');
  const plan = planDocument(cluster, selected);
  return {
    exitCode: document.exitCode,
    findings: document.findings,
    document,
    results: view.cases,
    record: view.record,
    seconds: (endMs - GATE_START_MS) / 1000,
    warnings,
    plannedChats: plan.usual.completions,
    plannedPace: plan.pace,
    gateChats,
    calls: gateChats.flatMap(({ calls }) => calls),
    cooldowns: uniq(chats.flatMap(({ cooldowns }) => cooldowns)),
    chats,
    chatsWithoutGate: withoutGate.chats,
    clientChats: await runPlainClient(scenario),
  };
}
