import { casesWithIds } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';

/** Some rules read the recorded requests directly, so `seen.all()` also omits the unanswered requests of these test cases. */
export function withoutCases<V extends RunView>(view: V, ids: ReadonlySet<CaseId>): V {
  if (ids.size === 0) return view;
  const { cells: testCases, seen: observations, vantages: viewsByMachine } = view;
  const requestKeys = casesWithIds(view, ids).flatMap(({ verdict: result }) => result.evidence);
  const unansweredKeys = new Set(requestKeys.filter((key) => observations.get(key)?.outcome.kind === 'unanswered'));
  return {
    ...view,
    cells: testCases.filter(({ id }) => !ids.has(id)),
    seen: {
      get: (key: string) => observations.get(key),
      all: () => [...observations.all()].filter(({ question: request }) => !unansweredKeys.has(request.key)),
    },
    ...(viewsByMachine === undefined ? {} : { vantages: viewsByMachine.map((machineView) => withoutCases(machineView, ids)) }),
  };
}
