import { dataFieldIs, isOfCheck } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { SPECS_CHECK } from '../../model/spec.js';

/** The runner skips a spec for this reason only once chats hang. */
export const specsUnsentAfterHang = (view: RunView): readonly JudgedCase[] =>
  view.cells.filter((test) => isOfCheck(test, SPECS_CHECK) && dataFieldIs(test, 'because', 'waited-too-long'));
