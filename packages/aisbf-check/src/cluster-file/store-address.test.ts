import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { expect, test } from 'vitest';
import { linesOf, parse, problemsOf } from '../../testing/cluster-file/files.js';
import { loadClusterWithoutSecrets } from './without-secrets.js';

const fileWith = (url: string): string => `nodes: [http://n1:17765]\n${url.startsWith('redis') ? 'redis' : 'mysql'}: { url: "\${URL}" }`;

test.each([
  ['redis://:hush%off@cache', '%25'],
  ['redis://:hush%ff@cache', '%25'],
  ['mysql://hush%:a@db/a', '%25'],
  ['mariadb://a:hush%@db/a', '%25'],
  ['mysql://a:b@db/hush%', '%25'],
  ['redis://default:4711/hush@cache/0', 'percent-encode'],
  ['redis://default:/hush@cache', 'percent-encode'],
  ['redis://default:4711#hush@cache', 'percent-encode'],
  ['redis://default:4711?hush=a@cache', 'percent-encode'],
  ['mysql://reader:4711/a?hush@db/a', 'percent-encode'],
  ['mysql://reader:a@b/hush@db/a', 'percent-encode'],
  ['redis://cache/hush/1', "the database's number"],
  ['redis://:hush@tcp://10.0.0.1:6379', "the database's number"],
  ['mysql://a:hush@localhost/a?unix_socket=/run/mysql.sock', 'socketPath'],
  ['mysql://db/a?user=a&password=hush', 'ignores a login'],
])('%s is refused, without a part of it', (URL, advice) => {
  const lines = linesOf(problemsOf(fileWith(URL), { URL }));
  expect(lines).toEqual([expect.stringContaining(advice)]);
  expect(lines.join()).not.toMatch(/hush|4711/);
});

test.each(['mysql://me@azure:a@b@db/a', 'mariadb://a:b%2F%25@[::1]:3306/shop%40prod', 'mysql://a:b@db/a?user=a&socketPath=/run/a@1.sock'])(
  '%s is accepted',
  (URL) => {
    expect(parse(fileWith(URL), { URL }).mysql?.url.reveal()).toBe(URL);
  },
);

const PASSWORD = 'a@b/c#d?e%f+=$! g';

test.each([
  [`redis://:\${PASSWORD}@cache/2`, { password: PASSWORD, db: 2 }],
  ['redis://cache?password=a@b', { password: 'a@b', db: 0 }],
  ['redis://cache/3/?connectionName=a@b', { db: 3 }],
  ['rediss://cache/', { db: 0 }],
])('the driver reads %s as it is meant', (url, options) => {
  const { redis } = parse(`nodes: [http://n1:17765]\nredis: { url: "${url}" }`, { PASSWORD });
  expect(new Redis(redis?.url.reveal() ?? '', { lazyConnect: true }).options).toMatchObject({ host: 'cache', ...options });
});

test.each([`redis://:\${PASSWORD}@\${HOST}:\${PORT}/\${DB}`, `\${URL}/\${DB}`])(
  'Vitest and labs read %s without its variables',
  async (url) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'aisbf-check-store-'));
    const file = join(folder.path, 'aisbf-check.yaml');
    writeFileSync(file, `nodes: [http://n1:17765]\nredis: { url: "${url}" }`);
    expect((await loadClusterWithoutSecrets(file)).variables).toContain('DB');
  },
);
