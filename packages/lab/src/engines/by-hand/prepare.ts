/**
 * The setup step of docker/compose.yaml. It waits for the database and seeds it. It then writes each node's home directory, the
 * balancer's configuration, the cluster file and an environment file into the folder that is its argument. A second run does nothing.
 */
import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import process from 'node:process';
import { schemaSql } from 'fake-aisbf/schema';
import { UPSTREAM_HEADER } from '../../components/net/balancer-upstreams.js';
import { queryAsRoot } from '../../components/stores/mysql-root.js';
import { buildSetup } from '../../generated-files/build-setup.js';
import { clusterDocument, clusterEnv, clusterText } from '../../generated-files/cluster-document.js';
import { globalTokensOf, makeSecrets } from '../../generated-files/secrets.js';
import { serverSeed } from '../../generated-files/seed-sql.js';
import { writeHome } from '../../generated-files/write-home.js';
import { waitUntil } from '../../support/wait-until.js';
import { balancerPrograms } from '../docker/balancer-config.js';
import { NODE_PORT } from '../docker/docker-node.js';
import { byHandAddresses, byHandSpec, composeStoreAddresses } from './addresses.js';

const DATABASE_TIMEOUT_MS = 120_000;
const POLL_INTERVAL_MS = 250;
/** The configuration needs an extra port (`ownPort`) for detecting reloads. This balancer is never reloaded, so any free port will do. */
const BALANCER_RELOAD_PORT = 8080;
const OWNER_ONLY_MODE = 0o600;

const [folder] = process.argv.slice(2);
const password = process.env['MYSQL_ROOT_PASSWORD'];
if (folder === undefined || password === undefined) {
  const why = folder === undefined ? "no argument names the folder for the nodes' files" : 'MYSQL_ROOT_PASSWORD is not set';
  throw new Error(`Failed to prepare the cluster: ${why}. Please start it with docker/compose.yaml.`);
}

/** This file is written last, so its presence shows that the setup is complete. */
const envFile = join(folder, 'lab.env');

async function prepare(outputFolder: string, rootPassword: string): Promise<void> {
  const spec = byHandSpec();
  const secrets = makeSecrets(spec);
  const database = queryAsRoot('mysql', () => ({ ...composeStoreAddresses.mysql, password: rootPassword }));
  let lastError: unknown;
  const isDatabaseUp = (): Promise<boolean> =>
    database.ping().catch((error: unknown) => {
      lastError = error;
      return false;
    });
  await waitUntil(isDatabaseUp, {
    timeoutMs: DATABASE_TIMEOUT_MS,
    intervalMs: POLL_INTERVAL_MS,
    timeoutError: () => new Error('Failed to prepare the cluster: MySQL does not respond. Please look at its log.', { cause: lastError }),
  });
  await database.script(serverSeed(spec, secrets, schemaSql(spec.contract)));
  for (const node of [...spec.nodes, spec.staging]) {
    const home = join(outputFolder, 'nodes', node.id);
    const nodeSettings = {
      ...composeStoreAddresses,
      folder: `${home}/.aisbf`,
      port: NODE_PORT,
      listen: '0.0.0.0',
      mysqlPassword: secrets.nodes[node.environment],
      globalTokens: globalTokensOf(spec, secrets, node.environment),
      dashboardPassword: secrets.dashboard,
    };
    await writeHome(home, buildSetup(spec, node, nodeSettings), secrets.session);
  }
  const upstreams = spec.nodes.map(({ name, host }) => ({ name, endpoint: { host, port: NODE_PORT } }));
  const faultlessSettings = { dropped: [], buffering: false, ejecting: false, retrying: false, ownPort: BALANCER_RELOAD_PORT };
  await mkdir(join(outputFolder, 'balancer'), { recursive: true });
  const config = balancerPrograms.nginx.render({ ...faultlessSettings, upstreams, header: UPSTREAM_HEADER });
  await writeFile(join(outputFolder, 'balancer', balancerPrograms.nginx.file), config);
  const addresses = byHandAddresses(spec, UPSTREAM_HEADER);
  await writeFile(join(outputFolder, 'aisbf-check.yaml'), clusterText(clusterDocument(spec, addresses)), { mode: OWNER_ONLY_MODE });
  const lines = Object.entries(clusterEnv(spec, secrets, addresses)).map(([name, value]) => `export ${name}='${value}'\n`);
  await writeFile(envFile, lines.join(''), { mode: OWNER_ONLY_MODE });
}

if (!existsSync(envFile)) await prepare(folder, password);
