import type { RunView } from '../judge/run-view.js';
import { destinationName } from '../model/key.js';
import type { Observation } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';

/** Times are milliseconds since the run began. */
export interface Span {
  readonly key: string;
  readonly fromMs: number;
  readonly toMs: number;
  /** `fail` means no response, `unknown` means HTTP 5xx, and `pass` means any other response. */
  readonly state: 'pass' | 'unknown' | 'fail';
}

export interface TimelineRow {
  readonly place: string;
  readonly spans: readonly Span[];
}

function rowNamesOf(request: ProbeRequest): readonly string[] {
  switch (request.kind) {
    case 'http': {
      const { provider } = request.factors;
      const target = destinationName(request.to);
      const isChatWithProvider = request.chat !== undefined && provider !== undefined;
      return isChatWithProvider ? [target, `provider ${provider}`] : [target];
    }
    case 'tls':
      return [destinationName(request.to)];
    case 'sql':
      return ['MySQL'];
    case 'redis':
      return ['Redis'];
    default:
      // The other kinds consist of several requests. Each of those requests is recorded separately, and appears in its own rows.
      return [];
  }
}

function stateOf({ outcome }: Observation): Span['state'] {
  if (outcome.kind === 'unanswered') return 'fail';
  const response = outcome.kind === 'answered' ? outcome.answer : undefined;
  return response?.kind === 'http' && response.status >= 500 ? 'unknown' : 'pass';
}

export function timelineOf({ record, ctx }: RunView): readonly TimelineRow[] {
  const rows = new Map<string, Span[]>(ctx.cluster.nodes.map(({ id }) => [id, []]));
  for (const observation of record.observations) {
    if (observation.outcome.kind === 'withheld') continue;
    const { question, atMs, durationMs } = observation;
    const span = { key: question.key, fromMs: atMs, toMs: atMs + durationMs, state: stateOf(observation) };
    for (const name of rowNamesOf(question)) {
      const row = rows.get(name);
      if (row === undefined) rows.set(name, [span]);
      else row.push(span);
    }
  }
  return [...rows].map(([name, spans]) => ({ place: name, spans })).filter(({ spans }) => spans.length > 0);
}
