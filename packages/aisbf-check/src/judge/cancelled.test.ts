import { expect, test } from 'vitest';
import { http, instead } from '../../testing/stored/edits.js';
import { rerun } from '../../testing/stored/rerun.js';
import { allChecks } from '../checks/registry.js';
import type { Outcome } from '../model/observation.js';
import { assessOnItsDay } from '../run/assess.js';

const checks = allChecks.filter(({ id }) => id === 'dashboard-session' || id === 'node-models');
const NOT_SENT: Outcome = { kind: 'withheld', because: 'interrupted', detail: 'the run ended' };
const ABORTED: Outcome = { kind: 'unanswered', class: 'observer', message: 'aborted' };
const REFUSED: Outcome = { kind: 'unanswered', class: 'refused', message: 'refused' };
const dashboardOfBalancer = http({ balancer: true, path: /dashboard/ });

function endedBy(interrupted: string, ...edit: Parameters<typeof instead>) {
  const { record } = rerun({ checks, edits: [instead(...edit)] });
  return assessOnItsDay({ ...record, ended: { ...(record.ended ?? expect.unreachable()), interrupted } }, checks);
}

test.for([NOT_SENT, ABORTED])(
  'after a signal, a request that is $kind says nothing of the cluster, and the run does not pass',
  (outcome) => {
    const { view, document } = endedBy('SIGINT', dashboardOfBalancer, outcome);
    const reasons = view.cases.filter(({ result }) => result.status !== 'pass').map(({ result }) => result.reason);
    expect([...new Set(reasons)]).toEqual(['the run was interrupted: SIGINT']);
    expect(document).toMatchObject({ exitCode: 2, findings: [] });
  },
);

test('a failure from before the signal stays', () => {
  expect(endedBy('SIGTERM', http({ node: 'aisbf-3' }), REFUSED).document.exitCode).toBe(1);
});

test('a run that ends for another reason keeps its results', () => {
  expect(endedBy('the time-out was reached', dashboardOfBalancer, NOT_SENT).document.exitCode).toBe(0);
});

test('a node is not called the only one that responds if the signal cut off the others', () => {
  const comparing = allChecks.filter(({ id }) => id === 'same-inventory');
  const { record } = rerun({ checks: comparing, edits: ['aisbf-2', 'aisbf-3'].map((node) => instead(http({ node }), NOT_SENT)) });
  const { view } = assessOnItsDay({ ...record, ended: { ...(record.ended ?? expect.unreachable()), interrupted: 'SIGINT' } }, comparing);
  expect(view.cases.find(({ test }) => test.node === 'aisbf-1' && test.part === 'providers')?.result.reason).toBe(
    'the run was interrupted: SIGINT',
  );
});
