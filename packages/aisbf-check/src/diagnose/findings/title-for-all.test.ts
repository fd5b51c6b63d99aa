import { expect, it } from 'vitest';
import { titleForAll, titleValues } from './title-for-all.js';

it.each([
  [['n3 does not respond', 'n3 does not respond'], 'n3 does not respond'],
  [['n3 does not respond', 'west does not respond'], 'A node does not respond'],
  [['n3 does not respond', 'west and east does not respond'], 'A node does not respond'],
])('%j', (titles, title) => expect(titleForAll('node-unreachable', titles)).toBe(title));

it('keeps what is the same everywhere', () => {
  const titles = ['n1 does not show a database change within 5 s', 'n2 does not show a database change within 5 s'];
  expect(titleForAll('node-shows-changes-late', titles)).toBe('A node does not show a database change within 5 s');
});

it('calls a node so once', () => {
  const titles = ['Failures correlate with node n1', 'Failures correlate with node west'];
  expect(titleForAll('failures-correlate-with-node', titles)).toBe('Failures correlate with a node');
});

it('reads a title by its definition', () => {
  const title = '1 failure in tls does not correlate with any component';
  expect([titleValues('unattributed', title), titleValues('no-such-finding', title)]).toEqual([{ checks: 'tls' }, undefined]);
});
