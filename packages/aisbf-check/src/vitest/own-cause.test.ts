import { expect, test } from 'vitest';
import { http, patched } from '../../testing/stored/edits.js';
import { rerun } from '../../testing/stored/rerun.js';
import { allChecks } from '../checks/registry.js';
import type { Finding } from '../model/finding.js';
import { assessOnItsDay } from '../run/assess.js';
import { CaseOutcomes } from './case-outcomes.js';
import { findingTests } from './finding-tests.js';
import { checkTest } from './plugin/check-tests.js';

const check = allChecks.find(({ id }) => id === 'route-matrix') ?? expect.unreachable();
const failing = (node: string, status: number) => patched(http({ node, chat: true }), () => ({ status }));
const at = { line: 1, column: 1, text: '' };
const shortForms = [{ name: 'route chat-default', file: 'aisbf-check.yaml', at, keys: {}, tags: [], severity: 'error' as const }];
const { record } = rerun({ checks: [check], cluster: { shortForms }, edits: [failing('aisbf-1', 500), failing('aisbf-3', 501)] });
const run = assessOnItsDay(record, [check]);
const failed = run.view.cases.filter(({ result }) => result.status === 'fail');

const about = (...nodes: string[]): Finding => ({
  ...(run.document.findings[0] ?? expect.unreachable()),
  title: `the fault of ${nodes.join(' and ')}`,
  culprits: nodes.map((level) => ({ factor: 'node', level })),
});

/** Returns the messages of the check and of a route on aisbf-3, if each finding explains every failure. */
function messagesWith(...findings: Finding[]) {
  const causes = new Map(failed.map(({ id }) => [id, findings]));
  const outcomes = new CaseOutcomes({ ...run, causes, document: { ...run.document, findings } }, { withAllure: false });
  const route = failed.find(({ test }) => test.node === 'aisbf-3' && test.route === 'chat-default') ?? expect.unreachable();
  return { ofCheck: checkTest(check, outcomes, findingTests(outcomes)).outcome.message, ofRoute: outcomes.outcomeOf(route.id).message };
}

test('a check shows the finding about its failed nodes, even if another comes first', () => {
  expect(messagesWith(about('aisbf-2'), about('aisbf-1', 'aisbf-3')).ofCheck).toMatch(/^ERROR +the fault of aisbf-1 and aisbf-3/);
});

test('a check shows the finding about another node if it has no other', () => {
  expect(messagesWith(about('aisbf-2')).ofCheck).toMatch(/^ERROR +the fault of aisbf-2/);
});

test('a check with two causes names both', () => {
  expect(messagesWith(about('aisbf-1'), about('aisbf-3')).ofCheck).toMatch(/^2 causes.*\n.*aisbf-1\n.*aisbf-3$/);
});

test('chats share their message only if they share their cause', () => {
  expect(messagesWith(about('aisbf-1', 'aisbf-3')).ofRoute).toMatch(/got 500.*got 501/s);
  const { ofRoute } = messagesWith(about('aisbf-1'), about('aisbf-3'));
  expect(ofRoute).toContain('got 501');
  expect(ofRoute).not.toContain('got 500');
});
