import { describe, expect, it } from 'vitest';
import { judged, viewOf } from '../../testing/report/a-view.js';
import { summarizeChecks } from './check-summary.js';

describe('the verdict of a check', () => {
  it.each([
    [['pass', 'fail', 'unknown', 'not-evaluated'], 'fail'],
    [['pass', 'unknown', 'not-evaluated'], 'unknown'],
    [['pass', 'not-evaluated'], 'not-evaluated'],
    [['pass', 'not-applicable'], 'pass'],
    [['not-applicable', 'not-applicable'], 'not-applicable'],
    [[], 'not-evaluated'],
  ] as const)('%j is %s', (statuses, verdict) => {
    const view = viewOf(statuses.map((status, at) => judged({ check: 'tls', node: `n${at}` }, status, 'why')));
    const record = { ...view.record, started: { ...view.record.started, checks: [{ id: 'tls', version: 1 }] } };
    expect(summarizeChecks({ ...view, record }, [])).toMatchObject([{ id: 'tls', verdict }]);
  });
});
