import type { EndpointId } from '../contracts/contract.js';
import { httpExchanges } from '../contracts/exchange.js';
import { responseView } from '../contracts/http-response.js';
import type { RunView } from '../judge/run-view.js';
import type { Suspect } from '../model/finding.js';
import type { Observation } from '../model/observation.js';
import { memoizePerObject } from '../model/once.js';
import type { ProbeRequest } from '../model/probe-request.js';
import { BALANCER, MYSQL, nodeComponent, REDIS } from './topic.js';

export function targetOf(request: ProbeRequest): Suspect | undefined {
  if (request.kind === 'sql') return MYSQL;
  if (request.kind === 'redis') return REDIS;
  if (!('to' in request) || request.to.kind === 'neighbour') return undefined;
  return request.to.kind === 'node' ? nodeComponent(request.to.id) : BALANCER;
}

/** True for a request of this tool's background monitor of Redis. Such a request has a result even if Redis does not respond. */
export const isRedisMonitor = ({ question }: Observation): boolean =>
  question.kind === 'redis' && ['watch', 'watched'].includes(question.op.name);

/** Responses to specs are left out, because an alert may quote a change. */
export const exchangesOf = memoizePerObject((view: RunView) =>
  httpExchanges(view.record.observations.filter(({ question }) => question.step === undefined)),
);

export function groupProbesByComponent(view: RunView, componentOf: (request: ProbeRequest) => Suspect | undefined) {
  const groups = new Map<string, { readonly component: Suspect; readonly probes: Observation[] }>();
  for (const probe of view.record.observations) {
    const component = componentOf(probe.question);
    const wasSkipped = probe.outcome.kind === 'withheld';
    if (component === undefined || wasSkipped) continue;
    const { factor, level } = component;
    const key = `${factor} ${level}`;
    const group = groups.get(key) ?? { component, probes: [] };
    groups.set(key, group);
    group.probes.push(probe);
  }
  return [...groups.values()];
}

/** Error pages and truncated listings are dropped, so that they do not count as empty. */
export function listingsOf(view: RunView, id: EndpointId): readonly { readonly component: Suspect; readonly json: unknown }[] {
  const { path, schema } = view.ctx.contract.endpoints[id];
  return exchangesOf(view).flatMap(({ request, http }) => {
    if (request.to.kind !== 'node' || request.path !== path || http?.status !== 200) return [];
    const { json } = responseView(http);
    return schema.safeParse(json).success ? { component: nodeComponent(request.to.id), json } : [];
  });
}
