import type { RunView } from '../judge/run-view.js';
import { destinationName } from '../model/key.js';
import type { Observation } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';

/** One request on the timeline of a run. Times are milliseconds since the run began. */
export interface Span {
  readonly key: string;
  readonly fromMs: number;
  readonly toMs: number;
  /** `fail` means no response, `unknown` means HTTP 5xx, and `pass` means any other response. */
  readonly state: 'pass' | 'unknown' | 'fail';
}

export interface TimelineRow {
  /** The name of a node, the balancer, a store or a provider. */
  readonly place: string;
  readonly spans: readonly Span[];
}

function rowNamesOf(request: ProbeRequest): readonly string[] {
  switch (request.kind) {
    case 'http': {
      const { provider } = request.factors;
      return [destinationName(request.to), ...(request.chat === undefined || provider === undefined ? [] : [`provider ${provider}`])];
    }
    case 'tls':
      return [destinationName(request.to)];
    case 'sql':
      return ['MySQL'];
    case 'redis':
      return ['Redis'];
    default:
      // A composite probe gets no row, because its requests are recorded separately.
      return [];
  }
}

function stateOf({ outcome }: Observation): Span['state'] {
  if (outcome.kind === 'unanswered') return 'fail';
  return outcome.kind === 'answered' && outcome.answer.kind === 'http' && outcome.answer.status >= 500 ? 'unknown' : 'pass';
}

/** Groups the requests of a run into a row for each node, store and provider. Nodes come first, in the order of the cluster file. */
export function timelineOf({ record, ctx }: RunView): readonly TimelineRow[] {
  const rows = new Map<string, Span[]>(ctx.cluster.nodes.map(({ id }) => [id, []]));
  for (const observation of record.observations) {
    if (observation.outcome.kind === 'withheld') continue;
    const { question, atMs, durationMs } = observation;
    const span = { key: question.key, fromMs: atMs, toMs: atMs + durationMs, state: stateOf(observation) };
    for (const place of rowNamesOf(question)) {
      const row = rows.get(place);
      if (row === undefined) rows.set(place, [span]);
      else row.push(span);
    }
  }
  return [...rows].flatMap(([place, spans]) => (spans.length === 0 ? [] : [{ place, spans }]));
}
