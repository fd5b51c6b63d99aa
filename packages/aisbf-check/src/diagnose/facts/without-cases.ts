import { casesWithIds } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';

/** Some rules read the recorded requests directly, so `seen.all()` also omits the unanswered requests of these test cases. */
export function withoutCases<V extends RunView>(view: V, ids: ReadonlySet<CaseId>): V {
  if (ids.size === 0) return view;
  const { cells, seen, vantages } = view;
  const requestKeys = casesWithIds(view, ids).flatMap(({ verdict }) => verdict.evidence);
  const unansweredKeys = new Set(requestKeys.filter((key) => seen.get(key)?.outcome.kind === 'unanswered'));
  return {
    ...view,
    cells: cells.filter(({ id }) => !ids.has(id)),
    seen: {
      get: (key: string) => seen.get(key),
      all: () => [...seen.all()].filter(({ question }) => !unansweredKeys.has(question.key)),
    },
    ...(vantages === undefined ? {} : { vantages: vantages.map((machineView) => withoutCases(machineView, ids)) }),
  };
}
