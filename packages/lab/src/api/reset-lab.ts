import { clearResponseCaches } from '../faults/delete-redis-keys.js';
import { clearProviderCooldown, hasCooldown } from '../faults/provider-fault.js';
import type { Lab } from '../lab.js';
import type { LabNode } from '../lab-parts.js';
import { ensureStartedNodeReady } from '../ready.js';
import { upstreamNames } from '../upstreams/upstream-hosts.js';
import type { FaultInjector } from './fault-injector.js';

/** A node that needs no restart is thawed, in case a test has frozen it. */
async function restoreNode(lab: Lab, node: LabNode, mustRestart: boolean): Promise<void> {
  if (node.running() && !mustRestart) return node.thaw();
  await node.restart();
  await ensureStartedNodeReady(lab, node);
}

export async function resetLab(lab: Lab, injector: FaultInjector): Promise<void> {
  await injector.revertAll();
  // `restore` reports whether a provider had been set to misbehave. Nodes count such failures in memory, and only a restart clears them.
  const providersMisbehaved = await lab.internals.providerSettings.restore();
  // The cooldowns of a team's files last for minutes, unlike the lab's own.
  const mustRestart = providersMisbehaved || (lab.spec.config !== undefined && (await hasCooldown(lab)));
  for (const provider of upstreamNames(lab.spec)) await clearProviderCooldown(lab, provider);
  await Promise.all([...lab.nodes, lab.staging].map((node) => restoreNode(lab, node, mustRestart)));
  await clearResponseCaches(lab);
  for (const fault of lab.internals.startFaults) await injector.injectTargeted(fault);
}
