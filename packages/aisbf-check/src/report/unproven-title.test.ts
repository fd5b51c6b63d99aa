import { expect, test } from 'vitest';
import { checksNamed } from '../../testing/stored/checks-named.js';
import { type Changes, diagnosedWith } from '../../testing/stored/scenarios/scenario.js';
import { casesOfCheck, isPassedCase } from '../judge/result-queries.js';
import { allureCase, allureGap } from './allure/allure-case.js';
import { whyTitleIsUnproven } from './unproven-title.js';

function runOf(id: string, changes: Changes = {}) {
  const [check = expect.unreachable()] = checksNamed(id);
  return { check, view: diagnosedWith({ ...changes, checks: [id] }).view };
}

const readOnly: Changes = { cluster: () => ({ allow: [] }) };
const withoutProbe: Changes = { cluster: ({ neighbours }) => ({ neighbours: neighbours.map(({ probe: _probe, ...others }) => others) }) };
const onlyUsers: Changes = { cluster: ({ identities }) => ({ identities: identities.filter(({ kind }) => kind === 'user') }) };

test.each<[string, string, Changes, RegExp]>([
  ['shared-database', 'no permission', readOnly, /not allowed|cannot prove/],
  ['redis-health', 'no permission', readOnly, /mutates/],
  ['prefix-isolation', 'no probe of the neighbour', withoutProbe, /add a probe/],
  ['isolation', 'one route', { cluster: ({ routes }) => ({ routes: routes.slice(0, 2) }) }, /add routes/],
  ['node-health', 'no global token', onlyUsers, /global token/],
  ['same-user-config', 'no MySQL', { undeclared: ['mysql'] }, /add mysql/],
])('some test cases of %s pass with %s, which does not prove its title', (id, _name, changes, remedy) => {
  const { check, view } = runOf(id, changes);
  expect(casesOfCheck(view, id).some(isPassedCase)).toBe(true);
  expect(whyTitleIsUnproven(view, check)).toMatch(remedy);
});

test.each(['shared-database', 'prefix-isolation', 'identities', 'same-user-config'])('a complete run proves the title of %s', (id) => {
  const { check, view } = runOf(id);
  expect(whyTitleIsUnproven(view, check)).toBeUndefined();
});

test('Allure gives an unproven title to a skipped test, and to none that passed', () => {
  const { check, view } = runOf('prefix-isolation', withoutProbe);
  const tests = view.cases.flatMap((judged) => allureCase(judged, { view, checks: [check], causes: new Map() }) ?? []);
  expect(tests.map(({ status }) => status)).toContain('passed');
  expect(tests.filter(({ name }) => name.includes(check.title))).toEqual([]);
  expect(allureGap(check, view)).toMatchObject({ name: check.title, status: 'skipped' });
});
