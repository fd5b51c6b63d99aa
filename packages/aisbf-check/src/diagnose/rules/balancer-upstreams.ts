import {
  balancerShare,
  directCasesOn,
  failedWith,
  isOfCheck,
  map,
  nodesOf,
  passed,
  responsesCase,
  servedNode,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { comparisonOf } from '../describe/balancer-text.js';
import { probeBalancer } from '../describe/follow-up.js';
import { balancerReadsExplainedBy, isBlocked, throughBalancer } from '../facts/consequences.js';
import { balancerSuspect, nodeSuspect } from '../facts/suspects.js';
import type { Claim, Rule } from '../rule.js';
import { againstBalancer } from './balancer-claim.js';

const isServedBy = (testCase: JudgedCase, nodes: readonly string[]): boolean => nodes.includes(servedNode(testCase) ?? '');

const gotNoNodeResponse = (testCase: JudgedCase): boolean => failedWith(testCase, 'gateway-error', 'no-answer');

/** True if every HTTP error is a 502, 503 or 504, which a gateway returns when it gets no response. */
const hasOnlyGatewayErrors = (responses: JudgedCase): boolean =>
  Object.keys(map(responses, 'statuses')).every((status) => !/^\d+$/.test(status) || ['502', '503', '504'].includes(status));

/** True if the node responds to direct probes, but every request that the balancer sends to it fails. */
function isCutOff(view: RunView, node: string): boolean {
  const share = balancerShare(view, node);
  const direct = directCasesOn(view, node);
  const healthy = direct.some((testCase) => isOfCheck(testCase, 'node-health') && passed(testCase));
  return share.failed > 0 && share.failed === share.of && healthy && !direct.some((testCase) => failedWith(testCase, 'no-answer'));
}

/**
 * Blames the link between the balancer and a node: a wrong upstream address, the network or a firewall. Several nodes share one finding,
 * because a single test case covers the requests to all of them.
 */
function cannotReach(view: RunView): readonly Claim[] {
  const responses = responsesCase(view);
  if (responses === undefined || !failedWith(responses, 'balancer-failed') || !hasOnlyGatewayErrors(responses)) return [];
  const nodes = nodesOf(view);
  const lost = nodes.filter((node) => isCutOff(view, node));
  if (lost.length === 0 || (lost.length === nodes.length && nodes.length > 1)) return [];
  return [
    againstBalancer('balancer-upstreams', view, {
      finding: { id: 'balancer-cannot-reach-node' },
      suspects: [balancerSuspect, ...lost.map(nodeSuspect)],
      facts: [
        ...lost.map(
          (node) =>
            `all ${balancerShare(view, node).of} requests that the balancer sent to ${node} failed; ${node} responds when probed directly`,
        ),
        ...comparisonOf(responses),
      ],
      next: probeBalancer(view, 2 * nodes.length + 2),
      explains: [
        ...balancerReadsExplainedBy(view, lost),
        ...lost.flatMap((node) => throughBalancer(view, node, gotNoNodeResponse)),
        ...view.cells.filter(
          (testCase) =>
            testCase.cell.entry === 'balancer' && isServedBy(testCase, lost) && (gotNoNodeResponse(testCase) || isBlocked(testCase)),
        ),
      ],
    }),
  ];
}

/** Proposes a finding for healthy nodes that the balancer cannot reach. */
export const balancerUpstreams: Rule = { id: 'balancer-upstreams', propose: cannotReach };
