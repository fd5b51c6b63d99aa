import { isEqualWith } from 'es-toolkit';
import type { Responses } from '../engine/judging.js';
import { caseId } from '../model/case-id.js';
import type { Observation, Outcome } from '../model/observation.js';
import type { MergedFrom, RunRecord } from '../record/events.js';
import { mergeInPlanOrder } from '../record/merged-plan.js';
import type { JudgedCase, RunView, VantageView } from './run-view.js';

/** These timing fields differ between runs, so they are ignored when responses are compared. */
const TIMING_FIELDS: readonly (PropertyKey | undefined)[] = ['headersMs', 'tookMs', 'connectMs', 'arrivalsMs', 'firstTokenMs', 'date'];

const isSameOutcome = (a: Outcome, b: Outcome): boolean =>
  // Returning undefined leaves a field to the default comparison.
  isEqualWith(a, b, (_left, _right, field) => (TIMING_FIELDS.includes(field) ? true : undefined));

interface Part {
  readonly cases: readonly JudgedCase[];
  readonly responses: Responses;
}

function withNewKeys(judged: JudgedCase, newKeys: ReadonlyMap<string, string>): JudgedCase {
  const { result } = judged;
  if (!result.evidence.some((key) => newKeys.has(key))) return judged;
  const evidence = result.evidence.map((key) => newKeys.get(key) ?? key);
  return { ...judged, result: { ...result, evidence } };
}

/**
 * Pools the responses of all parts. If 2 parts got different responses to the same request, the later response gets a new key.
 * Each test case then still cites the response that decided its result.
 */
function poolResponses<P extends Part>(parts: readonly P[]): { readonly parts: readonly P[]; readonly responses: Responses } {
  const byKey = new Map<string, Observation>();
  const rekeyedParts = parts.map((part, index): P => {
    const newKeys = new Map<string, string>();
    for (const observation of part.responses.all()) {
      const { key } = observation.question;
      const earlier = byKey.get(key);
      if (earlier === undefined) byKey.set(key, observation);
      else if (!isSameOutcome(earlier.outcome, observation.outcome)) {
        const newKey = `${key} (part ${index + 1})`;
        newKeys.set(key, newKey);
        byKey.set(newKey, { ...observation, question: { ...observation.question, key: newKey } });
      }
    }
    return newKeys.size === 0 ? part : { ...part, cases: part.cases.map((judged) => withNewKeys(judged, newKeys)) };
  });
  return { parts: rekeyedParts, responses: { get: (key) => byKey.get(key), all: () => byKey.values() } };
}

/** Test cases get the name of their vantage point, so that their ids are unique in the merged run. */
function toVantageView(vantage: string, { cases, ...view }: RunView): VantageView {
  const labelled = cases.map((judged): JudgedCase => {
    const test = { ...judged.test, vantage };
    return { ...judged, test, id: caseId(test) };
  });
  return { ...view, vantage, cases: labelled };
}

/** An exported record stores some results in `judged`, because they cannot be recomputed from its responses. */
function withStoredResults(cases: readonly JudgedCase[], { judged = [] }: RunRecord): readonly JudgedCase[] {
  if (judged.length === 0) return cases;
  const resultsById = new Map(judged.map(({ cell: test, verdict: result }) => [test, result]));
  return cases.map((judged) => ({ ...judged, result: resultsById.get(judged.id) ?? judged.result }));
}

export function mergedView(record: RunRecord, { by }: MergedFrom, views: readonly RunView[]): RunView {
  const [first] = views;
  if (first === undefined) throw new Error('Failed to judge a merged record: it has no parts. Please report this.');
  if (by === 'shard') {
    // `share` says which test cases of the whole plan a shard ran, so that the plan's order can be restored.
    const { parts, responses } = poolResponses(views.map((view) => ({ ...view, share: view.record.planned?.share })));
    const cases = mergeInPlanOrder(parts, ({ cases }) => cases);
    return { record, ctx: first.ctx, cases: withStoredResults(cases, record), responses };
  }
  const vantages = views.map((view) => toVantageView(view.record.started.vantage ?? '', view));
  const { parts, responses } = poolResponses(vantages);
  const cases = parts.flatMap(({ cases }) => cases);
  return { record, ctx: first.ctx, cases: withStoredResults(cases, record), responses, vantages };
}
