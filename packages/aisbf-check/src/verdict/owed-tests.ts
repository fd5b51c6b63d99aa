import { specOfCase } from '../diagnose/facts/spec-cases.js';
import { dataString } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import { decodePermissionSets } from '../model/permission-sets.js';
import type { Severity } from '../model/test-case.js';
import { predatesRevision } from '../record/probe-revision.js';
import { declaredSpecNameOf } from '../specs/short-forms.js';

export const lacksPermission = (judged: JudgedCase): boolean =>
  judged.result.status === 'not-evaluated' && dataString(judged, 'because') === 'effect-not-allowed';

const lacksSpends = (judged: JudgedCase): boolean =>
  decodePermissionSets(dataString(judged, 'allow') ?? '').every((permissions) => permissions.includes('spends'));

export interface OwedOptions {
  /** With `warning`, warnings fail the run too. */
  readonly failOn?: Severity | undefined;
  /** A test that lacks `spends` is skipped, even if the record says otherwise. */
  readonly mayOnlyRead?: boolean;
}

/**
 * True for a declared test that has neither passed nor failed, although the team has not released it with `skip` or `severity: warning`.
 * Only a waiver or a baseline then lets the run pass. A filter or a drain releases a test earlier, by keeping it out of the run.
 */
export function isResultOwed(judged: JudgedCase, view: RunView, { failOn, mayOnlyRead = false }: OwedOptions = {}): boolean {
  const { test, result } = judged;
  if (result.status !== 'unknown' && result.status !== 'not-evaluated') return false;
  if (predatesRevision(view.ctx, 12) || declaredSpecNameOf(view.ctx.cluster, test) === undefined) return false;
  // The route does not list this identity, and another one calls it.
  if (dataString(judged, 'because') === 'not-a-caller') return false;
  const spec = specOfCase(view, judged);
  if (spec?.skip !== undefined || (spec?.severity === 'warning' && failOn !== 'warning')) return false;
  if (!lacksPermission(judged)) return true;
  return view.record.started.requiresSpends === true && !mayOnlyRead && lacksSpends(judged);
}
