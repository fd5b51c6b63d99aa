import {
  balancerReadsCase,
  balancerRequestCountsOf,
  dataObject,
  directCasesOn,
  failedWith,
  isOfCheck,
  isPassedCase,
  probedNodesOf,
  servingNodeOf,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { isGatewayStatus } from '../../model/status-pattern.js';
import { balancerChatsExplainedBy, balancerReadsExplainedBy, isBlockedByOtherFailure } from '../facts/consequences.js';
import { balancerSuspect, nodeSuspect } from '../facts/suspects.js';
import { periodFacts } from '../phrases/balancer-text.js';
import { balancerLoopCommand } from '../phrases/follow-up.js';
import type { Claim, Rule } from '../rule.js';
import { claimAgainstBalancer } from './balancer-claim.js';

function isServedBy(judged: JudgedCase, nodes: readonly string[]): boolean {
  const node = servingNodeOf(judged);
  return node !== undefined && nodes.includes(node);
}

const gotNoNodeResponse = (judged: JudgedCase): boolean => failedWith(judged, 'gateway-error', 'no-answer');

function hasOnlyGatewayErrors(readsCase: JudgedCase): boolean {
  // Each key is an HTTP status, or the name of a network error.
  const httpStatuses = Object.keys(dataObject(readsCase, 'statuses')).filter((key) => /^\d+$/.test(key));
  return httpStatuses.map(Number).every(isGatewayStatus);
}

/** True if the node responds to direct probes, but every request that the balancer sends to it fails. */
function isCutOff(view: RunView, node: string): boolean {
  const counts = balancerRequestCountsOf(view, node);
  const directCases = directCasesOn(view, node);
  const isHealthy = directCases.some((judged) => isOfCheck(judged, 'node-health') && isPassedCase(judged));
  const missedDirectProbe = directCases.some((judged) => failedWith(judged, 'no-answer'));
  const failsThroughBalancer = counts.failed > 0 && counts.failed === counts.of;
  return failsThroughBalancer && isHealthy && !missedDirectProbe;
}

/**
 * Blames the link between the balancer and a node: a wrong upstream address, the network or a firewall. Several nodes share one finding,
 * because a single test case covers the requests to all of them.
 */
function claimsForCutOffNodes(view: RunView): readonly Claim[] {
  const readsCase = balancerReadsCase(view);
  if (readsCase === undefined || !failedWith(readsCase, 'balancer-failed') || !hasOnlyGatewayErrors(readsCase)) return [];
  const nodes = probedNodesOf(view);
  const cutOffNodes = nodes.filter((node) => isCutOff(view, node));
  const affectsEveryNode = nodes.length > 1 && cutOffNodes.length === nodes.length;
  if (cutOffNodes.length === 0 || affectsEveryNode) return [];
  // The suggested command sends enough requests for a round-robin balancer to try every node twice.
  const followUpRequests = 2 * nodes.length + 2;
  return [
    claimAgainstBalancer('balancer-upstreams', view, {
      finding: { id: 'balancer-cannot-reach-node' },
      suspects: [balancerSuspect, ...cutOffNodes.map(nodeSuspect)],
      facts: periodFacts(readsCase),
      next: balancerLoopCommand(view, followUpRequests),
      explains: [
        ...balancerReadsExplainedBy(view, cutOffNodes),
        ...cutOffNodes.flatMap((node) => balancerChatsExplainedBy(view, node, gotNoNodeResponse)),
        ...view.cases.filter(
          (judged) =>
            judged.test.entry === 'balancer' &&
            isServedBy(judged, cutOffNodes) &&
            (gotNoNodeResponse(judged) || isBlockedByOtherFailure(judged)),
        ),
      ],
    }),
  ];
}

export const balancerUpstreams: Rule = { id: 'balancer-upstreams', propose: claimsForCutOffNodes };
