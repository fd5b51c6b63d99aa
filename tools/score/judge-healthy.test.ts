import { expect, it } from 'vitest';
import { finding } from '../../packages/lab/testing/finding.js';
import { falseAlarmsIn } from './score-healthy.js';

const asksForUser = finding({ title: 'no user is declared', culprits: [{ factor: 'setting', level: 'identities' }] });

it('counts every finding in a healthy lab as a false positive', () => {
  expect(falseAlarmsIn([], true)).toEqual([]);
  expect(falseAlarmsIn([finding(), asksForUser], true)).toEqual(['something is wrong', 'no user is declared']);
});

it('expects only the missing-user finding in a lab without a user', () => {
  expect(falseAlarmsIn([asksForUser], false)).toEqual([]);
  expect(falseAlarmsIn([asksForUser, finding()], false)).toEqual(['something is wrong']);
  expect(falseAlarmsIn([], false)).toEqual(['nothing says that no user is declared']);
});
