import { afterAll, beforeAll, expect, it } from 'vitest';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import { parseCluster } from '../../../packages/aisbf-check/src/cluster-file/load.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { runAndReplay } from '../../support/live-and-replay.js';

/** These tests use a real server for database faults that look like failures of users, providers or nodes. */

let lab: Lab;
beforeAll(async () => {
  lab = await startLab({ nodes: 2, engine: 'native' });
});
afterAll(() => lab?.stop());

const CHECKS = ['database-state', 'shared-database', 'same-user-config', 'identities', 'route-matrix'];

async function findingsWith(inject: string, revert: string) {
  const use = `USE ${lab.spec.environments.production.schema};`;
  await lab.mysql.script(`${use} ${inject}`);
  try {
    const cluster = parseCluster(lab.clusterFile, { file: 'lab.yaml', env: lab.env, readFile: () => '' });
    const { document } = await runAndReplay({ cluster, checks: allChecks.filter(({ id }) => CHECKS.includes(id)) });
    return document.findings.map(({ title, culprits }) => [title, ...culprits.map(({ level }) => level)]);
  } finally {
    await lab.mysql.script(`${use} ${revert}`);
  }
}

it("names a table that the nodes' account may not read, and suspects no provider", async () => {
  const { schema, account } = lab.spec.environments.production;
  const tables = (await lab.mysql.root(`SHOW TABLES FROM ${schema}`)).flatMap(Object.values).filter((table) => table !== 'user_providers');
  const grants = tables.map((table) => `GRANT ALL ON ${table} TO '${account}'@'%';`).join(' ');
  expect(
    await findingsWith(`REVOKE ALL ON ${schema}.* FROM '${account}'@'%'; ${grants}`, `GRANT ALL ON ${schema}.* TO '${account}'@'%'`),
  ).toEqual([["The nodes' MySQL account cannot read user_providers", 'mysql']]);
});

it("names one user's malformed configuration, and suspects neither the user nor a provider", async () => {
  const set = (value: string) => `UPDATE user_providers SET config = ${value} WHERE provider_id = 'bob-home'`;
  expect(await findingsWith(set("CONCAT('x', config)"), set('SUBSTRING(config, 2)'))).toEqual([
    ['A row of user_providers holds malformed JSON', 'mysql'],
  ]);
});

it('reports one finding if the tokens of all users change at once', async () => {
  const reverse = 'UPDATE user_api_tokens SET token = REVERSE(token)';
  expect(await findingsWith(reverse, reverse)).toEqual([['No node recognises any user token', 'mysql']]);
});

it('names a usage table that accepts no rows, although every chat completes', async () => {
  const trigger = "CREATE TRIGGER no_rows BEFORE INSERT ON user_token_usage FOR EACH ROW SIGNAL SQLSTATE '45000'";
  expect(await findingsWith(trigger, 'DROP TRIGGER no_rows')).toEqual([['Completed chats leave no usage rows in MySQL', 'mysql']]);
});
