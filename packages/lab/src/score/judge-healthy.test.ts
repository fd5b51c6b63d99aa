import { expect, it } from 'vitest';
import { finding } from '../../testing/finding.js';
import { falseAlarmsIn } from './score-healthy.js';

const asksForUser = finding({ title: 'no user is declared', culprits: [{ factor: 'setting', level: 'identities' }] });

it('whatever is found in a healthy lab is false', () => {
  expect(falseAlarmsIn([], true)).toEqual([]);
  expect(falseAlarmsIn([finding(), asksForUser], true)).toEqual(['something is wrong', 'no user is declared']);
});

it('in one without a user the run has to say so, and nothing else', () => {
  expect(falseAlarmsIn([asksForUser], false)).toEqual([]);
  expect(falseAlarmsIn([asksForUser, finding()], false)).toEqual(['something is wrong']);
  expect(falseAlarmsIn([], false)).toEqual(['nothing says that no user is declared']);
});
