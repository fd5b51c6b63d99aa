import { casesNamed } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';

/** Returns the view without these test cases and without their lost requests, from which rules could conclude the same again. */
export function withoutCases<V extends RunView>(view: V, ids: ReadonlySet<CaseId>): V {
  if (ids.size === 0) return view;
  const { seen, vantages } = view;
  const evidence = casesNamed(view, ids).flatMap(({ verdict }) => verdict.evidence);
  const lost = new Set(evidence.filter((key) => seen.get(key)?.outcome.kind === 'unanswered'));
  return {
    ...view,
    cells: view.cells.filter(({ id }) => !ids.has(id)),
    seen: { get: (key: string) => seen.get(key), all: () => [...seen.all()].filter(({ question }) => !lost.has(question.key)) },
    ...(vantages === undefined ? {} : { vantages: vantages.map((vantage) => withoutCases(vantage, ids)) }),
  };
}
