import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { diagnoseByThem, expectEnough, makeAccounts } from './support/documented-grants.js';

describe('the grants of docs/reference/grants.md, on MariaDB and Redis', () => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab({ nodes: 2, engine: 'native' });
  });
  afterAll(() => lab?.stop());

  it('are enough for every check', () => expectEnough(lab));

  it.each([
    {
      name: 'the writer may not look up the user, and Redis may not be scanned',
      statement: "REVOKE SELECT (id, username) ON SCHEMA.users FROM 'check_writer'@'%'",
      acl: ['-scan'],
      found: ['store-permission-denied mysql.writeUrl', 'store-permission-denied redis.url'],
    },
    {
      name: 'the reader may not read tokens',
      statement: "REVOKE SELECT (id, user_id, token, scope, is_active) ON SCHEMA.user_api_tokens FROM 'check_reader'@'%'",
      acl: [],
      found: ['store-permission-denied mysql.url'],
    },
    {
      name: 'both readers have another password',
      statement: "ALTER USER 'check_reader'@'%' IDENTIFIED BY 'changed'",
      acl: ['resetpass', '>changed'],
      found: ['store-credentials-rejected mysql.url', 'store-credentials-rejected redis.url'],
    },
  ])('$name: the findings name the settings and no component', async ({ statement, acl, found }) => {
    await makeAccounts(lab);
    await lab.mysql.root(statement.replace('SCHEMA', lab.spec.environments.production.schema));
    await lab.redis.command('ACL', 'SETUSER', 'check_reader', ...acl);
    const { findings } = (await diagnoseByThem(lab)).document;
    const settings = findings.flatMap(({ id, culprits }) => culprits.map(({ level }) => `${id} ${level}`));
    expect(settings).toEqual(expect.arrayContaining(found));
    expect(findings.every(({ fix, culprits }) => fix === 'harness' && culprits.every(({ factor }) => factor === 'setting'))).toBe(true);
  });
});
