import { canBind, LOOPBACK } from 'fake-aisbf/net';
import { assembleLab } from '../../api/assemble-lab.js';
import { type BalancerUpstream, startBalancer } from '../../components/net/balancer.js';
import { balancerUpstreams } from '../../components/net/balancer-upstreams.js';
import { startTcpFaultProxy } from '../../components/net/wire.js';
import { startUpstreams } from '../../components/providers/start-upstreams.js';
import { upstreamNames } from '../../components/providers/upstream-hosts.js';
import { startMariadb } from '../../components/stores/mariadb.js';
import { startRedis } from '../../components/stores/redis.js';
import { missingStorePrograms } from '../../components/stores/store-programs.js';
import { serverSeed } from '../../generated-files/seed-sql.js';
import { adviceForRepositoryOrPackage } from '../../processes/package-files.js';
import { type LabWatchdog, startLabWatchdog } from '../../processes/watchdog.js';
import { createEditableValue } from '../../support/edits.js';
import { omitUndefined } from '../../support/omit-undefined.js';
import { WINDOWS_REASON } from '../../support/refuse-windows.js';
import type { LabSpec, SpecNode } from '../../topology/spec.js';
import type { Engine, LabPlan, RunningLab } from '../engine.js';
import { setUpNativeNode } from './set-up-native-node.js';

/** MariaDB's default connection limit. A large cluster gets a higher one. */
const DEFAULT_MAX_CONNECTIONS = 151;
const CONNECTIONS_PER_NODE = 10;

/** On macOS, loopback has only one address, so the stores see every node at that one. */
async function withUsableAddresses(spec: LabSpec): Promise<LabSpec> {
  const withAddress = async (node: SpecNode): Promise<SpecNode> => ((await canBind(node.host)) ? node : { ...node, host: LOOPBACK });
  return { ...spec, nodes: await Promise.all(spec.nodes.map(withAddress)), staging: await withAddress(spec.staging) };
}

/** The nodes themselves are started later. */
async function buildLab(plan: LabPlan, watchdog: LabWatchdog): Promise<RunningLab> {
  const { spec, secrets, nodeKind } = plan;
  const maxConnections = Math.max(DEFAULT_MAX_CONNECTIONS, CONNECTIONS_PER_NODE * spec.nodes.length);
  // The binary log is on, so that a replica can follow this server.
  const mysqlArgs = ['--log-bin=binlog', `--max-connections=${maxConnections}`, ...(plan.mysql?.args ?? [])];
  const startSeededMysql = async () => {
    const server = await startMariadb(watchdog, { name: 'mysql', program: plan.mysql?.program, args: mysqlArgs });
    const tablesSql = await nodeKind.tables(spec, server, watchdog);
    await server.script(serverSeed(spec, secrets, tablesSql));
    return { mysql: server, tables: tablesSql };
  };
  const [{ mysql, tables }, redis, fakeProviders] = await Promise.all([
    startSeededMysql(),
    startRedis(watchdog, { name: 'redis', ...plan.redis }),
    startUpstreams(watchdog, upstreamNames(spec)),
  ]);
  const shared = {
    spec,
    secrets,
    kind: nodeKind,
    watchdog,
    mysql: mysql.endpoint,
    redis: redis.endpoint,
    upstreams: fakeProviders,
  };
  const [staging, ...nodes] = await Promise.all([spec.staging, ...spec.nodes].map((node) => setUpNativeNode(node, shared)));
  if (staging === undefined) throw new Error('Failed to start the lab: it has no staging node. Please report this.');
  const balancedNodes = balancerUpstreams(spec, nodes, '127.0.0.1');
  const balancerServer = await startBalancer({ upstreams: balancedNodes, ...omitUndefined({ header: plan.upstreamHeader }) });
  const balancer = {
    url: balancerServer.url,
    upstreams: createEditableValue<readonly BalancerUpstream[]>(balancedNodes, (edited) => balancerServer.setUpstreams(edited)),
    dropRequestHeader: balancerServer.dropRequestHeader,
    bufferResponses: balancerServer.bufferResponses,
    interpose: balancerServer.interpose,
    intercept: balancerServer.intercept,
    checkHealth: balancerServer.checkHealth,
  };
  return assembleLab({
    engine: 'native',
    plan,
    watchdog,
    mysql,
    tables,
    redis,
    upstreams: fakeProviders,
    nodes,
    staging,
    balancer,
    serversToClose: [balancerServer],
    async secondMysql(node, name) {
      const server = await startMariadb(watchdog, { name });
      const wire = await startTcpFaultProxy({ name: `${node.spec.id}->${name}`, to: server.endpoint, from: node.spec.host });
      return { server, wire, close: async () => void (await Promise.all([wire.close(), server.stop()])) };
    },
  });
}

/** Runs a lab as child processes that listen on loopback and keep their files in a temporary folder. */
export const nativeEngine: Engine = {
  name: 'native',
  describe: async () => 'native engine',
  async available() {
    if (process.platform === 'win32') return WINDOWS_REASON;
    const missing = missingStorePrograms();
    if (missing.length === 0) return true;
    return `${missing.join(', ')} not found. Please run ${adviceForRepositoryOrPackage('npm run setup', 'aisbf-check lab --install')}`;
  },
  async start(plan) {
    const watchdog = await startLabWatchdog();
    try {
      return await buildLab({ ...plan, spec: await withUsableAddresses(plan.spec) }, watchdog);
    } catch (error) {
      await watchdog.release();
      throw error;
    }
  },
};
