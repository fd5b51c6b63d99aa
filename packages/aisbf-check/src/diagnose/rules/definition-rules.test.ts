import { expect, it } from 'vitest';
import { diagnosed } from '../../../testing/stored/diagnosed.js';
import { failing } from '../../../testing/stored/given-results.js';
import { healthy } from '../../../testing/stored/records.js';
import { type Given, withResults } from '../../../testing/stored/with-results.js';
import { failsWith } from '../../judge/result-queries.js';
import { diagnose } from '../diagnose.js';
import { someFailureHasData } from '../findings/match-queries.js';
import { listFromFailures } from '../phrases/fact-text.js';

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

it('the error that a store returned chooses the first check, and leaves the rest of the variant', () => {
  const diagnosedWith = (message: string) => found(failing({ check: 'shared-database', part: 'schema' }, 'query-failed', { message }))[0];
  const [galera, other] = [diagnosedWith('WSREP has not yet prepared node'), diagnosedWith('other words')];
  expect([galera?.title, other?.title]).toEqual(['The shared MySQL refuses statements', 'The shared MySQL refuses statements']);
  expect(galera?.firstCheck).toContain('wsrep%');
  expect(other?.firstCheck).not.toContain('wsrep');
});

it('the compiler rejects codes, fields and values that no check declares', () => {
  const misspelt = [
    // @ts-expect-error there is no such code
    failsWith('keys-vansh'),
    // @ts-expect-error there is no such field
    listFromFailures('tabels'),
    // @ts-expect-error the field has no such value
    someFailureHasData('cause', 'evited'),
  ];
  expect(misspelt).toHaveLength(3);
});
