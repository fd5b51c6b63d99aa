import type { RunView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import type { Observation } from '../../model/observation.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import { needsLookUp } from '../../patterns/series.js';
import { probesBy, targetOf } from '../sources.js';
import { provider, type Topic, type Values } from '../topic.js';

const MIN_RESPONSES = 5;
const MIN_FACTOR = 3;
const MIN_SHIFT_MS = 200;

/** Whose time a probe measures: that of a chat is its provider's. */
function timedBy(request: ProbeRequest): Suspect | undefined {
  if (request.kind === 'sql') return targetOf(request);
  if (request.kind !== 'http') return undefined;
  if (request.method === 'GET') return targetOf(request);
  return request.to.kind === 'node' && request.factors.provider !== undefined ? provider(request.factors.provider) : undefined;
}

function timeOf({ outcome }: Observation): number | undefined {
  if (outcome.kind !== 'answered') return undefined;
  const { answer } = outcome;
  if (answer.kind === 'sql') return answer.tookMs;
  return answer.kind === 'http' && answer.status === 200 ? answer.headersMs : undefined;
}

/** The time of a new connection, with its first response. */
function connectTimeOf(probe: Observation): number | undefined {
  const { question, outcome } = probe;
  if (outcome.kind === 'answered' && outcome.answer.kind === 'sql') return outcome.answer.connectMs;
  return question.kind === 'http' && question.method === 'GET' && question.fresh === true ? timeOf(probe) : undefined;
}

/** By the prefix of their values, which histories store. The first that has shifted is told. */
const MEASURES = [
  { prefix: '', timeOf, where: '' },
  { prefix: 'connect-', timeOf: connectTimeOf, where: ' on a new connection' },
] as const;

function valuesOf(view: RunView, probes: readonly Observation[]): Values {
  // A process that waits for a processor half of the time measures twice as much.
  const running = 1 - (view.record.ended?.observer?.waitingShare ?? 0);
  const measured = MEASURES.flatMap(({ prefix, timeOf: measure }) => {
    const times = probes.flatMap((probe) => measure(probe) ?? []).toSorted((a, b) => a - b);
    const at = (share: number, scale = 1): number => Math.round(scale * (times[Math.floor(share * times.length)] ?? 0));
    const values = times.length < MIN_RESPONSES ? {} : { low: at(0.1, running), median: at(0.5), count: times.length };
    return Object.entries(values).map(([name, value]) => [`${prefix}${name}`, String(value)] as const);
  });
  return Object.fromEntries(measured);
}

/** A user's chat waits for MySQL several times, so beside a slow one it does not time its provider. */
function timedIn(view: RunView): typeof timedBy {
  const statements = view.record.observations.filter(({ question }) => question.kind === 'sql');
  const mysql = valuesOf(view, statements);
  if (!MEASURES.some(({ prefix }) => Number(mysql[`${prefix}low`]) >= MIN_SHIFT_MS)) return timedBy;
  return (request) => (request.kind === 'http' && request.chat && needsLookUp(request, view.ctx.cluster) ? undefined : timedBy(request));
}

function isClearlySlower(one: Values, other: Values, prefix: string): boolean {
  const median = Number(other[`${prefix}median`]);
  return Number(one[`${prefix}low`]) > Math.max(MIN_FACTOR * median, median + MIN_SHIFT_MS);
}

/** A shift is clear if nine of ten responses of one run take several times the median of the other. */
export const speed: Topic = {
  id: 'speed',
  read: (view) =>
    probesBy(view, timedIn(view))
      .map(({ component, probes }) => ({ component, values: valuesOf(view, probes) }))
      .filter(({ values }) => Object.keys(values).length > 0),
  compare(was, now) {
    const shifted = MEASURES.find(({ prefix }) => isClearlySlower(now, was, prefix) || isClearlySlower(was, now, prefix));
    if (shifted === undefined) return [];
    const [median, count] = [`${shifted.prefix}median`, `${shifted.prefix}count`];
    return [
      {
        says: `responds in ${now[median]} ms${shifted.where} (was ${was[median]} ms; medians of ${now[count]} and ${was[count]} responses)`,
      },
    ];
  },
};
