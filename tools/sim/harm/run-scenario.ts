import { uniq } from 'es-toolkit';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import { planDocument } from '../../../packages/aisbf-check/src/cli/cluster-run/dry-run.js';
import { plannedTimeout } from '../../../packages/aisbf-check/src/cli/cluster-run/planned-timeout.js';
import { runChecks, withPermissions } from '../../../packages/aisbf-check/src/run/run-checks.js';
import { drive, now, resetClock, until } from '../clock.js';
import { randomOf } from '../world/draw.js';
import { addAdmin, resetStores } from '../world/stores.js';
import { setCurrentWorld } from '../world/world.js';
import { clusterOf } from './files.js';
import type { Outcome } from './outcome.js';
import type { Scenario } from './scenario.js';
import { SharedCluster } from './shared-cluster.js';
import { sendTraffic } from './traffic.js';

/** Busy applications have been calling for this long when the gate begins. */
const GATE_START_MS = 10_000;

async function besideTraffic<T>(scenario: Scenario, work: () => Promise<T>) {
  resetClock();
  resetStores();
  addAdmin();
  Math.random = randomOf(scenario.seed ?? 0, 1);
  const cluster = new SharedCluster(scenario);
  setCurrentWorld(cluster);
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
  const { result, endMs, chats } = await besideTraffic(scenario, () => runChecks({ ...options, cluster, quick, timeoutMs, seed: 'sim' }));
  const withoutGate = await besideTraffic(scenario, () => until(endMs));
  const { document, view } = result;
  const gateChats = chats.filter(({ from }) => from === 'gate');
  return {
    exitCode: document.exitCode,
    findings: document.findings,
    document,
    results: view.cells,
    record: view.record,
    seconds: (endMs - GATE_START_MS) / 1000,
    plannedChats: planDocument(cluster, selected).usual.completions,
    gateChats,
    calls: gateChats.flatMap(({ calls }) => calls),
    cooldowns: uniq(chats.flatMap(({ cooldowns }) => cooldowns)),
    chats,
    chatsWithoutGate: withoutGate.chats,
  };
}
