import type { ClusterNode } from '../cluster-file/cluster.js';
import { hostOf, nodeLabel } from '../cluster-file/dns-names.js';
import { httpResponseOf } from '../contracts/http-response.js';
import type { Responses } from '../engine/judging.js';
import { notApplicable, notEvaluated } from '../engine/results.js';
import type { Observation } from '../model/observation.js';
import { isGatewayStatus } from '../model/status-pattern.js';
import type { RunRecord } from '../record/events.js';
import { declaredSpecNameOf } from '../specs/short-forms.js';
import type { JudgedCase } from './run-view.js';

/** Returns the nodes whose address left their DNS name during the run. */
export function departedNodes({ started, ended }: RunRecord): readonly ClusterNode[] {
  const changes = ended?.dnsChanges ?? [];
  return started.cluster.nodes.filter(({ dns, url }) => changes.some(({ id, left }) => id === dns && left.includes(hostOf(url))));
}

/** True if the request may have failed because this node went away. A balancer that names no upstream may have tried any node. */
function isLostAt(node: string, observation: Observation): boolean {
  const { question, outcome } = observation;
  const response = httpResponseOf(observation);
  const isLost = outcome.kind !== 'answered' || isGatewayStatus(response?.status);
  if (question.factors.entry === 'balancer') return isLost && (response?.servedBy?.node ?? node) === node;
  return isLost && question.factors.node === node;
}

/**
 * A node that left is no longer part of the cluster, so the built-in checks of that node do not count. Its declared tests do, because
 * their request may have killed it: unless they passed, they have no result. Nor has any other test case that lost a request with that node.
 */
export function withoutDepartedNodes(cases: readonly JudgedCase[], record: RunRecord, responses: Responses): readonly JudgedCase[] {
  const departed = departedNodes(record);
  if (departed.length === 0) return cases;
  const reasonOf = (node: ClusterNode): string => `${nodeLabel(node)} left the cluster during the run`;
  const data = { because: 'node-left' };
  return cases.map((judged) => {
    const { factors, result } = judged;
    if (result.status === 'not-applicable') return judged;
    const own = departed.find(({ id }) => id === factors.node);
    if (own !== undefined) {
      const isDeclared = declaredSpecNameOf(record.started.cluster, judged.test) !== undefined;
      if (!isDeclared) return { ...judged, result: notApplicable('withheld', reasonOf(own), [], data) };
      const keepsResult = result.status === 'pass' || result.status === 'not-evaluated';
      return keepsResult ? judged : { ...judged, result: notEvaluated('withheld', reasonOf(own), [], data) };
    }
    const evidence = result.status === 'pass' ? [] : result.evidence.flatMap((key) => responses.get(key) ?? []);
    const involved = departed.find(({ id }) => evidence.some((observation) => isLostAt(id, observation)));
    return involved === undefined ? judged : { ...judged, result: notEvaluated('withheld', reasonOf(involved), [], data) };
  });
}
