import type { RunView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import type { Observation } from '../../model/observation.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import { quantile } from '../../patterns/quantile.js';
import { needsTokenLookup } from '../../patterns/series.js';
import { groupProbesByComponent, targetOf } from '../sources.js';
import { providerComponent, type Topic, type Values } from '../topic.js';

const MIN_RESPONSES = 5;
/** A latency counts as changed only if it differs both by this factor and by this many milliseconds. */
const MIN_FACTOR = 3;
const MIN_SHIFT_MS = 200;

function measuredComponent(request: ProbeRequest): Suspect | undefined {
  if (request.kind === 'sql') return targetOf(request);
  if (request.kind !== 'http') return undefined;
  if (request.method === 'GET') return targetOf(request);
  return request.to.kind === 'node' && request.factors.provider !== undefined ? providerComponent(request.factors.provider) : undefined;
}

function timeOf({ outcome }: Observation): number | undefined {
  if (outcome.kind !== 'answered') return undefined;
  const { answer } = outcome;
  if (answer.kind === 'sql') return answer.tookMs;
  return answer.kind === 'http' && answer.status === 200 ? answer.headersMs : undefined;
}

function connectTimeOf(probe: Observation): number | undefined {
  const { question, outcome } = probe;
  if (outcome.kind === 'answered' && outcome.answer.kind === 'sql') return outcome.answer.connectMs;
  const isGetOnNewConnection = question.kind === 'http' && question.method === 'GET' && question.fresh === true;
  return isGetOnNewConnection ? timeOf(probe) : undefined;
}

/**
 * Two latencies are tracked: that of any request, and that of a request on a new connection. If both have changed, only the first is
 * reported. `prefix` begins the stored names of the statistics, as in `connect-median`. `where` is added to the sentence in the report.
 */
const MEASURES = [
  { prefix: '', timeOf, where: '' },
  { prefix: 'connect-', timeOf: connectTimeOf, where: ' on a new connection' },
] as const;

function latencyStatistics(view: RunView, probes: readonly Observation[]): Values {
  // Corrects for load on this machine: a process that waits for a CPU half of the time measures twice the latency.
  const cpuWaitShare = view.record.ended?.observer?.waitingShare ?? 0;
  const runningShare = 1 - cpuWaitShare;
  const measured = MEASURES.flatMap(({ prefix, timeOf }) => {
    const times = probes.flatMap((probe) => timeOf(probe) ?? []);
    const low = Math.round(runningShare * quantile(times, 0.1));
    const median = Math.round(quantile(times, 0.5));
    const values = times.length < MIN_RESPONSES ? {} : { low, median, count: times.length };
    return Object.entries(values).map(([name, value]) => [`${prefix}${name}`, String(value)] as const);
  });
  return Object.fromEntries(measured);
}

/** If MySQL is slow, the function ignores the chats of users. Such a chat makes several MySQL queries, so the provider would wrongly seem slow. */
function componentResolverFor(view: RunView): typeof measuredComponent {
  const statements = view.record.observations.filter(({ question }) => question.kind === 'sql');
  const mysql = latencyStatistics(view, statements);
  const isMysqlSlow = MEASURES.some(({ prefix }) => Number(mysql[`${prefix}low`]) >= MIN_SHIFT_MS);
  if (!isMysqlSlow) return measuredComponent;
  return (request) =>
    request.kind === 'http' && request.chat && needsTokenLookup(request, view.ctx.cluster) ? undefined : measuredComponent(request);
}

function isClearlySlower(latencies: Values, other: Values, prefix: string): boolean {
  const median = Number(other[`${prefix}median`]);
  return Number(latencies[`${prefix}low`]) > Math.max(MIN_FACTOR * median, median + MIN_SHIFT_MS);
}

/** Detects a change in latency between 2 runs: in one run, 90% of the responses take more than 3 times the median of the other run. */
export const latencyTopic: Topic = {
  id: 'speed',
  read: (view) =>
    groupProbesByComponent(view, componentResolverFor(view))
      .map(({ component, probes }) => ({ component, values: latencyStatistics(view, probes) }))
      .filter(({ values }) => Object.keys(values).length > 0),
  compare(was, now) {
    const shifted = MEASURES.find(({ prefix }) => isClearlySlower(now, was, prefix) || isClearlySlower(was, now, prefix));
    if (shifted === undefined) return [];
    const [medianKey, countKey] = [`${shifted.prefix}median`, `${shifted.prefix}count`];
    return [
      {
        says: `responds in ${now[medianKey]} ms${shifted.where} (was ${was[medianKey]} ms; medians of ${now[countKey]} and ${was[countKey]} responses)`,
      },
    ];
  },
};
