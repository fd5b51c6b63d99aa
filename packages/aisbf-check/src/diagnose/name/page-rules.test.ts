import { expect, it } from 'vitest';
import { diagnosed } from '../../../testing/stored/diagnosed.js';
import { failing } from '../../../testing/stored/given-results.js';
import { healthy } from '../../../testing/stored/records.js';
import { type Given, withResults } from '../../../testing/stored/with-results.js';
import { describeFinding } from '../describe/describe-finding.js';
import { diagnose } from '../diagnose.js';

const found = (...given: readonly Given[]) => diagnose(withResults(diagnosed(healthy()).view, given), new Date());

it('one, several and all nodes are one finding where the title has these forms', () => {
  const endless = (...node: readonly string[]) =>
    found(failing({ check: 'node-models', node }, 'too-long')).map(({ culprits }) => culprits.map(({ level }) => level));
  expect(endless('aisbf-1')).toEqual([['aisbf-1']]);
  expect(endless('aisbf-1', 'aisbf-2')).toEqual([['aisbf-1', 'aisbf-2']]);
  expect(endless('aisbf-1', 'aisbf-2', 'aisbf-3')).toEqual([['*']]);
});

it('the data of a result fill title and facts, and stay text', () => {
  const data = { tables: ['{suspect}', '$&'], message: '{tables}', blocksReads: true };
  const [finding] = found(failing({ part: 'locks' }, 'table-locked', data));
  expect(finding?.title).toBe('MySQL table locked: {suspect}, $&');
  expect(finding?.evidence.facts).toContain('MySQL said: {tables}');
});

it('a fact is left out where a record lacks its value', () => {
  const [finding] = found(failing({ part: 'locks' }, 'table-locked', { tables: ['users'] }));
  expect(finding?.id).toBe('database-table-locked');
  expect(finding?.evidence.facts.join()).not.toMatch(/MySQL said|undefined/);
});

it('a conclusion that no page knows forbids a name that stands on single responses', () => {
  const unhealthy = failing({ check: 'node-health', node: 'aisbf-1' }, 'unexpected-status');
  const named = (code: string) => found(unhealthy, failing({ check: 'revocation', node: 'aisbf-1' }, code)).map(({ id }) => id);
  expect(named('unexpected-status')).toEqual(['node-unhealthy']);
  expect(named('never-seen-before')).toEqual(['failures-correlate-with-node']);
});

it('quoted words choose the first check, and leave the rest of the variant', () => {
  const described = (fact: string) => describeFinding({ id: 'database-unreachable', variant: 'rejects-commands' }, [], [fact]);
  expect(described('WSREP has not yet prepared node')).toEqual({
    ...described('other words'),
    firstCheck: expect.stringContaining('wsrep%'),
  });
  expect(described('other words').firstCheck).not.toContain('wsrep');
});
