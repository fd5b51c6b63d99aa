import { expect, it } from 'vitest';
import { LockedTables } from './locked-tables.js';

const JOINED = 'SELECT 1 FROM tokens t JOIN users u ON u.id = t.user_id';

it('a statement that timed out on a lock is not sent again, nor is one that needs the same tables', () => {
  const waiting = new LockedTables();
  waiting.recordLockTimeout(JOINED, new Error('Lock wait timeout exceeded'));
  expect(() => waiting.check(JOINED)).toThrow('known to be locked, not tried again: Lock wait timeout exceeded');
  expect(() => waiting.check('INSERT INTO tokens SELECT id FROM users')).toThrow('known to be locked');
  // Either table alone may be free.
  expect(() => waiting.check('SELECT 1 FROM users LIMIT 0')).not.toThrow();
});

it('locked rows block only writers, and clean-up is still tried', () => {
  const waiting = new LockedTables();
  waiting.recordLockTimeout('UPDATE tokens SET active = 0', new Error('Lock wait timeout exceeded'));
  expect(() => waiting.check('SELECT 1 FROM tokens')).not.toThrow();
  expect(() => waiting.check('UPDATE tokens SET active = 1')).toThrow('known to be locked');
  expect(() => waiting.check('DELETE FROM tokens WHERE id = 1')).not.toThrow();
});
