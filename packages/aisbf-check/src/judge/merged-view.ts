import { isEqualWith } from 'es-toolkit';
import type { Responses } from '../checks/core/judging.js';
import { caseId } from '../model/case-id.js';
import type { Observation, Outcome } from '../model/observation.js';
import type { MergedFrom, RunRecord } from '../record/events.js';
import { inOrder } from '../record/merged-plan.js';
import type { JudgedCase, RunView, VantageView } from './run-view.js';

/** What a response says of when it came, which is another time in each run. */
const TIMES: readonly (PropertyKey | undefined)[] = ['headersMs', 'tookMs', 'connectMs', 'arrivalsMs', 'date'];

const saysTheSame = (a: Outcome, b: Outcome): boolean =>
  isEqualWith(a, b, (_one, _other, name) => (TIMES.includes(name) ? true : undefined));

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
 * All responses in one place. Where two parts sent the same probe and got different responses, each keeps its own under a name of its own, so that the
 * evidence of a test case is what that test case was judged by.
 */
function together<P extends Part>(parts: readonly P[]): { readonly parts: readonly P[]; readonly seen: Responses } {
  const byKey = new Map<string, Observation>();
  const renamed = parts.map((part, at): P => {
    const names = new Map<string, string>();
    for (const observation of part.seen.all()) {
      const { key } = observation.question;
      const known = byKey.get(key);
      if (known === undefined) byKey.set(key, observation);
      else if (!saysTheSame(known.outcome, observation.outcome)) {
        const name = `${key} (part ${at + 1})`;
        names.set(key, name);
        byKey.set(name, { ...observation, question: { ...observation.question, key: name } });
      }
    }
    return names.size === 0 ? part : { ...part, cells: part.cells.map((judged) => renamedCase(judged, names)) };
  });
  return { parts: renamed, seen: { get: (key) => byKey.get(key), all: () => byKey.values() } };
}

/** A test case of several places is one for each of them. */
function seenFrom(vantage: string, { cells, ...view }: RunView): VantageView {
  const own = cells.map((judged): JudgedCase => {
    const cell = { ...judged.cell, vantage };
    return { ...judged, cell, id: caseId(cell) };
  });
  return { ...view, vantage, cells: own };
}

/** In an export, results that its responses do not give. */
function withStored(cases: readonly JudgedCase[], { judged = [] }: RunRecord): readonly JudgedCase[] {
  if (judged.length === 0) return cases;
  const results = new Map(judged.map(({ cell, verdict }) => [cell, verdict]));
  return cases.map((one) => ({ ...one, verdict: results.get(one.id) ?? one.verdict }));
}

/** One view of a merged record, from those of its parts. */
export function mergedView(record: RunRecord, { by }: MergedFrom, views: readonly RunView[]): RunView {
  const [first] = views;
  if (first === undefined) throw new Error('Failed to judge a merged record: it has no parts. Please report this.');
  if (by === 'shard') {
    const { parts, seen } = together(views.map((view) => ({ ...view, share: view.record.planned?.share })));
    return {
      record,
      ctx: first.ctx,
      cells: withStored(
        inOrder(parts, ({ cells }) => cells),
        record,
      ),
      seen,
    };
  }
  const vantages = views.map((view) => seenFrom(view.record.started.vantage ?? '', view));
  const { parts, seen } = together(vantages);
  return {
    record,
    ctx: first.ctx,
    cells: withStored(
      parts.flatMap(({ cells }) => cells),
      record,
    ),
    seen,
    vantages,
  };
}
