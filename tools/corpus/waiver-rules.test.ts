import { expect, it } from 'vitest';
import { diagnosed } from '../../packages/aisbf-check/testing/stored/diagnosed.js';
import { stored } from '../../packages/aisbf-check/testing/stored/records.js';
import { tryWaivers } from './waiver-rules.js';

it.each(['new-address-on-one-node', 'spare-without-key'])('%s exits 0 if its finding is waived', (name) => {
  const { view, findings } = diagnosed(stored(name));
  expect(tryWaivers(view, findings)).toMatchObject({ exitCode: 0, wrong: [] });
});

it('notices a finding that appears only with waivers', () => {
  expect(tryWaivers(diagnosed(stored('spare-without-key')).view, []).wrong).toContain('a waiver changes a finding');
});
