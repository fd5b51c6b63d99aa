import { once } from 'es-toolkit';
import { expect, test } from 'vitest';
import { runOf, specFailsOn, storedCluster } from '../../../testing/stored/incidents.js';
import { Secret } from '../../model/secret.js';
import { componentsOf } from './components.js';
import { findingFactsOf, runFactsOf } from './run-facts.js';

const red = once(() => runOf({ edits: [specFailsOn({ node: 'aisbf-3' })] }));
const finding = () => red().document.findings[0] ?? expect.unreachable();

test('a finding has the targets on which it showed', () => {
  expect(findingFactsOf(finding(), red())).toMatchObject({ nodes: ['aisbf-3'], identities: ['admin'], specs: ['the bot replies'] });
});

test.for([
  ['identities', 'unknown', [], 1],
  ['identities', 'not-evaluated', [], 0],
  ['specs', 'not-evaluated', [], 1],
  ['specs', 'fail', ['warning'], 0],
  ['specs', 'fail', ['warning', 'error'], 1],
] as const)('a test of %s with the status %s and the causes %j leaves %i open', ([check, status, severities, count]) => {
  const { view } = red();
  const one = view.cases.find(({ test }) => test.check === check) ?? expect.unreachable();
  const causes = new Map(severities.length === 0 ? [] : [[one.id, severities.map((severity) => ({ ...finding(), severity }))]]);
  const facts = runFactsOf({ ...red(), causes, view: { ...view, cases: [{ ...one, result: { ...one.result, status } }] } });
  expect(facts.openTests).toHaveLength(count);
  expect(facts.untestedNodes).toHaveLength(status === 'fail' ? 2 : 3);
});

test('an identity is known by its username or its variable, never by its secret', () => {
  const dashboards = [{ id: 'web', username: 'carol', password: new Secret('PASSWORD', 'hunter2') }];
  const accounts = componentsOf({ ...storedCluster(), dashboards }).identities.map(({ account }) => account);
  expect(accounts).toEqual([expect.stringContaining('AISBF_TOKEN_OPS'), 'admin', 'carol']);
});
