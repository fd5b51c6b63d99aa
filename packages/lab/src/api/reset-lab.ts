import { clearResponseCaches } from '../faults/delete-redis-keys.js';
import { clearProviderCooldown } from '../faults/provider-fault.js';
import type { Lab } from '../lab.js';
import type { LabNode } from '../lab-parts.js';
import { proveStarted } from '../ready.js';
import { upstreamNames } from '../upstreams/upstream-hosts.js';
import type { FaultInjector } from './fault-injector.js';

async function restoreNode(lab: Lab, node: LabNode, mustRestart: boolean): Promise<void> {
  if (node.running() && !mustRestart) return node.thaw();
  await node.restart();
  await proveStarted(lab, node);
}

/** Implements {@link Lab.reset}. */
export async function resetLab(lab: Lab, injector: FaultInjector): Promise<void> {
  await injector.revertAll();
  // Nodes count the failures of a provider in memory, and only a restart makes them forget.
  const providersMisbehaved = await lab.internals.providerSettings.restore();
  for (const provider of upstreamNames(lab.spec)) await clearProviderCooldown(lab, provider);
  await Promise.all([...lab.nodes, lab.staging].map((node) => restoreNode(lab, node, providersMisbehaved)));
  await clearResponseCaches(lab);
  for (const fault of lab.internals.startFaults) await injector.injectTargeted(fault);
}
