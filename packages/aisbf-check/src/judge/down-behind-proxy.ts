import { groupBy, partition } from 'es-toolkit';
import { showsAuthor } from '../contracts/author.js';
import { type Exchange, hasResponse, httpExchanges } from '../contracts/exchange.js';
import type { Responses } from '../engine/judging.js';
import { fail } from '../engine/results.js';
import { destinationName } from '../model/key.js';
import type { Observation } from '../model/observation.js';
import { omitUndefined } from '../model/omit-undefined.js';
import { isGatewayStatus } from '../model/status-pattern.js';
import { dataString, hasCode } from './result-queries.js';
import type { JudgedCase } from './run-view.js';

// If the declared proxy cannot reach a node, either of the two may be at fault. The balancer's way to that node is the control.

const isGatewayError = ({ reading }: Exchange): boolean => reading.isFromGateway && isGatewayStatus(reading.status);

const servingNodeOf = ({ http }: Exchange): string | undefined => http?.servedBy?.node;

/** Returns the node to which the declared proxy could not connect for this test case. */
function unreachedNodeOf(judged: JudgedCase, responses: Responses): string | undefined {
  if (!hasCode(judged, 'proxy-failed') || dataString(judged, 'trouble') !== 'target-unreachable') return undefined;
  const request = responses.get(judged.result.evidence[0] ?? '')?.question;
  return (request?.kind === 'http' || request?.kind === 'tls') && request.to.kind === 'node' ? request.to.id : undefined;
}

/**
 * Finds the nodes that never responded directly, and to which the balancer's gateway errors point.
 *
 * @example aisbf-3 never responded, and every third request through the balancer gets 502. Without such errors, nothing is known of it.
 */
function nodesLostToBalancer(exchanges: readonly Exchange[]): readonly string[] {
  const direct = exchanges.filter(({ request }) => request.to.kind === 'node');
  const byNode = Object.entries(groupBy(direct, ({ request }) => destinationName(request.to)));
  const silent = byNode.filter(([, sent]) => !sent.some(hasResponse)).map(([node]) => node);
  const balanced = exchanges.filter(hasResponse).filter(({ request }) => request.to.kind === 'balancer' && showsAuthor(request));
  const [errors, others] = partition(balanced, isGatewayError);
  const servingNodes = new Set(others.flatMap((exchange) => servingNodeOf(exchange) ?? []));
  const unnamedShare = errors.filter((error) => servingNodeOf(error) === undefined).length / balanced.length;
  // If the balancer names no node at all, its errors must be too many for all silent nodes but one.
  const doUnnamedErrorsCount = servingNodes.size > 0 ? unnamedShare > 0 : unnamedShare >= (silent.length - 0.5) / byNode.length;
  return silent.filter(
    (node) => !servingNodes.has(node) && (doUnnamedErrorsCount || errors.some((error) => servingNodeOf(error) === node)),
  );
}

const isUnreachedByProxy = ({ outcome }: Observation): boolean =>
  outcome.kind === 'unanswered' && outcome.proxy?.trouble === 'target-unreachable';

/** Counts the proxy's errors against the nodes that are down. The balancer would otherwise seem to be the only place where requests fail. */
export function withLossesOfDownNodes(observations: readonly Observation[]): readonly Observation[] {
  if (!observations.some(isUnreachedByProxy)) return observations;
  const downNodes = nodesLostToBalancer(httpExchanges(observations));
  return observations.map((observation): Observation => {
    const { question, outcome } = observation;
    const isToDownNode = question.kind === 'http' && downNodes.includes(destinationName(question.to));
    if (!isToDownNode || outcome.kind !== 'unanswered' || !isUnreachedByProxy(observation)) return observation;
    return { ...observation, outcome: { ...outcome, class: 'unreachable' } };
  });
}

/** Fails the test cases of each node that neither the declared proxy nor the balancer reaches, as a run without a proxy would. */
export function withNodesDownBehindProxy(cases: readonly JudgedCase[], responses: Responses): readonly JudgedCase[] {
  if (cases.every((judged) => unreachedNodeOf(judged, responses) === undefined)) return cases;
  const downNodes = nodesLostToBalancer(httpExchanges(responses.all()));
  return cases.map((judged) => {
    const node = unreachedNodeOf(judged, responses);
    if (node === undefined || !downNodes.includes(node)) return judged;
    const { evidence, factors } = judged.result;
    const failure = fail('no-answer', `neither the declared proxy nor the balancer reaches ${node}`, evidence, { class: 'proxy' });
    return { ...judged, result: { ...failure, ...omitUndefined({ factors }) } };
  });
}
