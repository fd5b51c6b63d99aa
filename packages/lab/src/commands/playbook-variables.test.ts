import { expect, test } from 'vitest';
import { labSpec } from '../topology/lab-spec.js';
import type { SpecIdentity } from '../topology/spec.js';
import { playbookUser } from './playbook-variables.js';

const user = (id: string, more: Partial<SpecIdentity> = {}): SpecIdentity => ({ id, name: id, kind: 'user', username: id, ...more });
const ops: SpecIdentity = { id: 'ops', name: 'ops', kind: 'global' };

test.for<[string, readonly SpecIdentity[], string | undefined]>([
  ['the default lab', labSpec({ nodes: 1, contract: 'aisbf-0.99' }).identities, 'admin'],
  ['a team with a user admin', [user('bot', { role: 'admin' }), user('admin')], 'admin'],
  ['a team with an administrator', [ops, user('anna'), user('bot', { role: 'admin' })], 'bot'],
  ['a team with a test user and an MCP token', [user('probe', { harness: true }), user('agent', { scope: 'mcp' }), user('bot')], 'bot'],
  ['a team with only a test user', [ops, user('probe', { harness: true })], 'probe'],
  ['a team without users', [ops], undefined],
])('API_USER of %s', ([, identities, expected]) => {
  expect(playbookUser(identities)?.username).toBe(expected);
});
