import { expect, it } from 'vitest';
import { missingStorePrograms } from './store-programs.js';

it.each([
  { installed: [], missing: ['mariadbd', 'mariadb-install-db', 'redis-server'] },
  { installed: ['mariadbd', 'mariadb-install-db', 'redis-server'], missing: [] },
  { installed: ['mariadbd', 'mysqld', 'redis-server'], missing: ['mariadb-install-db'] },
  { installed: ['mysqld'], missing: ['redis-server'] },
  { installed: ['mysqld', 'valkey-server'], missing: [] },
])('with $installed, the lab lacks $missing', ({ installed, missing }) => {
  expect(missingStorePrograms((name) => installed.find((program) => program === name))).toEqual(missing);
});
