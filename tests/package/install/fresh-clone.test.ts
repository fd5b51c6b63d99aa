// The tests run in this order, as a new user would type README's commands.
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { findBinary } from '../../../packages/lab/src/components/stores/find-binary.js';
import { repositoryIn } from '../../support/repository.js';
import { anOrdinaryUser, type OrdinaryUser } from './ordinary-user.js';

const STORE_PROGRAMS = ['mariadbd', 'mariadb-install-db', 'my_print_defaults', 'mysqld', 'redis-server', 'valkey-server'];

describe('in a fresh clone, a user without root, Docker, MariaDB and Redis', () => {
  let user: OrdinaryUser;
  let clone: string;
  let demoOutput: string;

  beforeAll(async () => {
    const hidden = [...STORE_PROGRAMS.flatMap((name) => findBinary(name) ?? []), '/var/run/docker.sock'].filter(existsSync);
    user = await anOrdinaryUser({}, { name: 'aisbf-check Jo Doe', node: process.execPath, hidden });
    clone = join(user.home, 'aisbf-check');
    await repositoryIn(clone);
    await user.own(clone);
  });
  afterAll(() => user?.[Symbol.asyncDispose]());

  test("runs the demo without development packages, and sees README's output on one screen", async () => {
    demoOutput = await user.succeed('npm run --silent demo', clone);
    expect(demoOutput).toContain(`unpacking the system's packages of MariaDB and Redis into ${user.home}/.cache/`);
    const shown = demoOutput.slice(demoOutput.indexOf('Three nodes, MySQL and Redis start as local processes'));
    const readme = await readFile(join(clone, 'README.md'), 'utf8');
    const [spec = '', results = ''] = [...readme.matchAll(/^```\w+\n(.*?)\n```/gms)].map(([, block]) => block);
    for (const text of [spec, ...results.split('\n')]) expect(shown).toContain(text);
    expect(shown).toMatch(/Duration .*The red tests are intended.*node-3 does not use the shared database/s);
    expect(shown.split('\n').length).toBeLessThanOrEqual(40);
    const tools = ['knip', '@biomejs/biome', '@aws-sdk/client-s3'].map((name) => `node_modules/${name}`);
    expect(tools.filter((path) => existsSync(join(clone, path)))).toEqual([]);
  });

  test('runs the two commands with which the demo ends', async () => {
    const [explain = '', reproduce = ''] = demoOutput.split('\n').slice(-2);
    expect(await user.succeed(explain, clone)).toContain('node-on-another-database');
    expect(await user.succeed(reproduce, clone)).toContain('REPRODUCED with the fault node-on-sqlite:node-3');
  });

  test('packs tarballs that have types, and removes only its own of other versions', async () => {
    const ours = ['aisbf-check', 'aisbf-check-lab', 'aisbf-check-nightly', 'fake-aisbf'];
    const others = ['aisbf-check-plugin-0.1.0.tgz', 'fake-aisbf-0.1.0.tgz.bak', 'my-aisbf-check-0.1.0.tgz'];
    const before = [...ours.map((name) => `${name}-0.1.0.tgz`), ...others];
    await user.succeed(`mkdir -p ../cluster-tests/vendor && cd ../cluster-tests/vendor && touch ${before.join(' ')}`, clone);
    expect(await user.succeed('npm run pack -- ../cluster-tests/vendor', clone)).toContain('Only this command updates it');
    const version = await user.succeed('node bin/aisbf-check.js --version', clone);
    const after = await user.succeed('ls ../cluster-tests/vendor', clone);
    expect(after.split('\n').toSorted()).toEqual([...ours.map((name) => `${name}-${version}.tgz`), ...others].toSorted());
    expect(await user.succeed('tar tzf ../cluster-tests/vendor/aisbf-check-0*.tgz', clone)).toContain('dist/public/index.d.ts');
  });

  // The other files of `npm test` need nothing more than this one does, and CI runs them anyway.
  test('runs the tests', async () => {
    expect(
      await user.succeed('npm test -- --project=quick tests/smoke/lab.test.ts -t "another package" --reporter=verbose', clone),
    ).toMatch(/^1 passed, 0 failed, \d+ skipped$/m);
    expect(existsSync(join(clone, 'tools/test-deps/node_modules'))).toBe(false);
  });
});
