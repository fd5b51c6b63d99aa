import type { RunView } from '../judge/run-view.js';
import { plural } from '../model/plural.js';

/** Returns the warning with which a report begins if the run was killed and its record is truncated. An interrupted run that ended cleanly gets none. */
export function truncationWarningOf({ record, cases }: RunView): string | undefined {
  if (record.ended !== undefined) return undefined;
  if (record.planned === undefined)
    return 'The run record is incomplete and has no plan: the run was killed as it started. Nothing was judged.';
  const withoutResult = cases.filter(({ result: { status } }) => status === 'not-evaluated' || status === 'unknown').length;
  const verb = withoutResult === 1 ? 'has' : 'have';
  return `The run record is incomplete: the run was killed. ${withoutResult} of ${plural(cases.length, 'test')} ${verb} no result.`;
}
