import { dataFieldIs, isOfCheck } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { SPECS_CHECK } from '../../model/spec.js';

/**
 * Returns the test cases of the user's specs that the run skipped because it had already waited too long.
 * The runner skips a spec for that reason only once chats hang, so a finding about hanging chats explains them.
 */
export function specsUnsentAfterHang(view: RunView): readonly JudgedCase[] {
  return view.cases.filter((judged) => isOfCheck(judged, SPECS_CHECK) && dataFieldIs(judged, 'because', 'waited-too-long'));
}
