import { acceptsConnections } from '../../components/net/tcp.js';
import type { NodeSetup } from '../../generated-files/node-files.js';
import type { Expected } from '../../model/lab.js';
import { defineFault, type Fault } from '../define-fault.js';
import { type Suspect, suspect } from '../expect.js';
import type { FaultContext } from '../fault-definition.js';
import { needs } from '../needs.js';
import { countNodesWithFallback } from '../observe/fallback-providers.js';
import type { Requirement } from '../requirement.js';
import { providerEndpoint, restoreProvider, setProviderBehaviour } from './lab-access.js';
import { clearProviderCooldown } from './provider-fault.js';
import { allNodes } from './select-nodes.js';

interface RefusingProvider {
  readonly id: string;
  readonly title: string;
  readonly requires?: readonly Requirement[];
  /** Changes each node's rotations, and so decides whether the provider has a fallback in them. */
  editNodeConfig(config: NodeSetup, context: FaultContext): NodeSetup;
  /** Returns on how many of the lab's nodes the provider must have a fallback. */
  expectedNodesWithFallback(nodeCount: number): number;
  expectedDiagnosis(provider: Suspect): Expected;
}

/**
 * Defines a fault in which a provider refuses connections. The proof checks that the provider's port is closed, and counts the nodes that
 * have a fallback for the provider.
 */
export function defineRefusingProviderFault({
  id,
  title,
  requires = [],
  editNodeConfig,
  expectedNodesWithFallback,
  expectedDiagnosis,
}: RefusingProvider): Fault {
  return defineFault({
    id,
    title,
    worksOnRealNodes: true,
    targetKind: 'provider',
    requires: [needs.workingTargetProvider, ...requires],
    nodesToRestart: allNodes,
    editNodeConfig,
    async injectAfterNodesStart({ lab, target }) {
      await setProviderBehaviour(lab, target, { kind: 'refuse' });
    },
    async revert({ lab, target }) {
      await restoreProvider(lab, target);
      await clearProviderCooldown(lab, target);
    },
    async proveActive({ lab, target }) {
      const isOpen = await acceptsConnections(providerEndpoint(lab, target));
      const nodesWithFallback = await countNodesWithFallback(lab, target);
      return {
        isActive: !isOpen && nodesWithFallback === expectedNodesWithFallback(lab.nodes.length),
        observed: `the port of ${target} is ${isOpen ? 'open' : 'closed'}; on ${nodesWithFallback} nodes a rotation has a second member beside it`,
      };
    },
    expectedDiagnosis: (_labSpec, target) => expectedDiagnosis(suspect.provider(target)),
  });
}
