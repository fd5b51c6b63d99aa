import { isEqualWith } from 'es-toolkit';
import type { Responses } from '../checks/core/judging.js';
import { caseId } from '../model/case-id.js';
import type { Observation, Outcome } from '../model/observation.js';
import type { MergedFrom, RunRecord } from '../record/events.js';
import { mergeInPlanOrder } from '../record/merged-plan.js';
import type { JudgedCase, RunView, VantageView } from './run-view.js';

/** These timing fields differ between runs, so they are ignored when responses are compared. */
const TIMING_FIELDS: readonly (PropertyKey | undefined)[] = ['headersMs', 'tookMs', 'connectMs', 'arrivalsMs', 'date'];

const isSameOutcome = (a: Outcome, b: Outcome): boolean =>
  isEqualWith(a, b, (_one, _other, name) => (TIMING_FIELDS.includes(name) ? true : undefined));

interface Part {
  readonly cells: readonly JudgedCase[];
  readonly seen: Responses;
}

const renamedCase = (judged: JudgedCase, names: ReadonlyMap<string, string>): JudgedCase => {
  const { verdict } = judged;
  if (!verdict.evidence.some((key) => names.has(key))) return judged;
  return { ...judged, verdict: { ...verdict, evidence: verdict.evidence.map((key) => names.get(key) ?? key) } };
};

/**
 * Pools the responses of all parts. If 2 parts got different responses to the same probe, the later one gets a new key, so that the
 * evidence of each test case remains the response that it was judged by.
 */
function poolResponses<P extends Part>(parts: readonly P[]): { readonly parts: readonly P[]; readonly seen: Responses } {
  const byKey = new Map<string, Observation>();
  const renamed = parts.map((part, index): P => {
    const names = new Map<string, string>();
    for (const observation of part.seen.all()) {
      const { key } = observation.question;
      const known = byKey.get(key);
      if (known === undefined) byKey.set(key, observation);
      else if (!isSameOutcome(known.outcome, observation.outcome)) {
        const name = `${key} (part ${index + 1})`;
        names.set(key, name);
        byKey.set(name, { ...observation, question: { ...observation.question, key: name } });
      }
    }
    return names.size === 0 ? part : { ...part, cells: part.cells.map((judged) => renamedCase(judged, names)) };
  });
  return { parts: renamed, seen: { get: (key) => byKey.get(key), all: () => byKey.values() } };
}

/** Labels the test cases of a view with its vantage point (the machine that probed), so that their ids are unique in the merged run. */
function toVantageView(vantage: string, { cells, ...view }: RunView): VantageView {
  const labelled = cells.map((judged): JudgedCase => {
    const cell = { ...judged.cell, vantage };
    return { ...judged, cell, id: caseId(cell) };
  });
  return { ...view, vantage, cells: labelled };
}

/** Applies the results that an exported record stores because they cannot be recomputed from its responses. */
function withStoredResults(cases: readonly JudgedCase[], { judged = [] }: RunRecord): readonly JudgedCase[] {
  if (judged.length === 0) return cases;
  const results = new Map(judged.map(({ cell, verdict }) => [cell, verdict]));
  return cases.map((one) => ({ ...one, verdict: results.get(one.id) ?? one.verdict }));
}

/** Combines the judged parts of a merged record into one view. The parts are either shards of one run, or runs from several vantage points. */
export function mergedView(record: RunRecord, { by }: MergedFrom, views: readonly RunView[]): RunView {
  const [first] = views;
  if (first === undefined) throw new Error('Failed to judge a merged record: it has no parts. Please report this.');
  if (by === 'shard') {
    const { parts, seen } = poolResponses(views.map((view) => ({ ...view, share: view.record.planned?.share })));
    const cases = mergeInPlanOrder(parts, ({ cells }) => cells);
    return { record, ctx: first.ctx, cells: withStoredResults(cases, record), seen };
  }
  const vantages = views.map((view) => toVantageView(view.record.started.vantage ?? '', view));
  const { parts, seen } = poolResponses(vantages);
  const cases = parts.flatMap(({ cells }) => cells);
  return { record, ctx: first.ctx, cells: withStoredResults(cases, record), seen, vantages };
}
