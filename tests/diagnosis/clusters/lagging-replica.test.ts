import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import { parseCluster } from '../../../packages/aisbf-check/src/cluster-file/load.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { startReplication } from '../../../packages/lab/src/faults/catalogue/node-on-lagging-replica.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import type { SecondMysql } from '../../../packages/lab/src/model/lab-parts.js';
import { runAndReplay } from '../../support/live-and-replay.js';
import { withFault } from '../../support/with-fault.js';

// The nodes write to the primary, and `mysql.url` names its replica.

let lab: Lab;
let replica: SecondMysql;
beforeAll(async () => {
  lab = await startLab({ nodes: 2, engine: 'native' });
  replica = await lab.internals.secondMysql(lab.node('aisbf-1'), 'replica');
  await replica.server.script('SET GLOBAL server_id = 2');
  await startReplication(replica.server, lab.mysql);
});
afterAll(async () => {
  await replica?.close();
  await lab?.stop();
});

async function runWith({ lagSeconds = 3600, isReadOnly = true, mayReadStatus = false, checkIds = ['shared-database'], keys = {} }) {
  const url = new URL(lab.env['AISBF_MYSQL_URL'] ?? '');
  url.port = String(replica.server.endpoint.port);
  const privilege = mayReadStatus ? 'GRANT REPLICA MONITOR ON *.* TO' : 'REVOKE REPLICA MONITOR ON *.* FROM';
  await replica.server.script(
    `STOP SLAVE; CHANGE MASTER TO MASTER_DELAY = ${lagSeconds}; START SLAVE; SET GLOBAL read_only = ${Number(isReadOnly)};
     SET sql_log_bin = 0; ${privilege} '${url.username}'@'%'`,
  );
  const text = JSON.stringify({ ...parse(lab.clusterFile), allow: ['spends'], routes: [], limits: { observeMs: 0 }, ...keys });
  const cluster = parseCluster(text, { file: 'lab.yaml', env: { ...lab.env, AISBF_MYSQL_URL: url.href }, readFile: () => '' });
  return runAndReplay({ cluster, checks: allChecks.filter(({ id }) => checkIds.includes(id)) });
}

const noResult = (check: string, words: string) => ({
  exitCode: 2,
  findings: [],
  inconclusive: [{ check, reason: expect.stringContaining(words), hint: expect.stringContaining('convergence.withinSeconds') }],
});

it('fails a node on another database, because later rows of its neighbour arrive', async () => {
  const { document } = await withFault(lab, 'node-on-sqlite:aisbf-2', () => {
    const identities = parse(lab.clusterFile).identities.filter(({ kind }: { kind: string }) => kind === 'global');
    return runWith({ lagSeconds: 0, keys: { identities, rateLimit: undefined, consistency: [] } });
  });
  expect(document.exitCode).toBe(1);
  expect(document.findings.flatMap(({ culprits }) => culprits)).toMatchObject([{ factor: 'node', level: 'aisbf-2' }]);
});

it('passes if convergence.withinSeconds is above the lag', async () => {
  const keys = { entry: undefined, routes: parse(lab.clusterFile).routes, convergence: { withinSeconds: 60 } };
  const { document, view } = await runWith({ lagSeconds: 6, keys });
  expect(document).toMatchObject({ exitCode: 0, findings: [] });
  // A late usage row may be that of another chat, but a log row has a mark.
  expect(view.cases.flatMap(({ result }) => result.data['rung'] ?? [])).toEqual(['visit', 'visit']);
});

it('has no result for usage rows and log rows, if the account may not read the status', async () => {
  const { routes, mysql } = parse(lab.clusterFile);
  const { document } = await runWith({ checkIds: ['shared-database', 'database-state'], keys: { routes, mysql: { url: mysql.url } } });
  expect(document).toMatchObject(noResult('shared-database', 'a replica whose lag may exceed 5 s'));
});

it('names the lag of a writable replica, and blames no dashboard or usage table', async () => {
  const { allow, routes } = parse(lab.clusterFile);
  const checkIds = ['shared-database', 'database-state', 'config-convergence', 'route-matrix'];
  const keys = { allow, routes, convergence: { withinSeconds: 1, inProduction: true } };
  const { document, view } = await runWith({ isReadOnly: false, mayReadStatus: true, checkIds, keys });
  expect(document).toMatchObject(noResult('config-convergence', 'lags by at least 3600 s'));
  expect(JSON.stringify(view.record.observations)).not.toContain('Last_SQL_Error');
});
