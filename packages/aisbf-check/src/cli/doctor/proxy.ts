import type { Cluster } from '../../cluster-file/cluster.js';
import { proxyUses } from '../../cluster-file/proxy-for.js';
import { FROM_ENVIRONMENT, PROXY_VARIABLES, resolveProxy } from '../../cluster-file/proxy-setting.js';
import { proxyDocument, proxyText } from '../../report/proxy-text.js';
import type { Io } from '../process/io.js';
import type { Complaint } from './complaint.js';

/** Whether the environment has proxies that would be used for this cluster, if somebody declared them to hold. */
function isOffered(cluster: Cluster, env: Io['env']): boolean {
  const resolved = resolveProxy(FROM_ENVIRONMENT, 'option', { env, folder: '.', readFile: () => '' });
  return resolved.ok && proxyUses({ ...cluster, proxy: resolved.value }).some(({ proxy }) => proxy !== undefined);
}

/** Which proxy is between this machine and whom. One that the environment offers and nobody declared is told of too: it has no effect. */
export function proxyComplaints(cluster: Cluster, env: Io['env']): readonly Complaint[] {
  const title = 'proxy';
  const declared = proxyDocument(cluster);
  if (declared !== undefined) {
    const isUsed = Object.values(declared.places).some((url) => url !== null);
    return [{ title, state: isUsed ? 'ok' : 'note', detail: proxyText(declared) }];
  }
  if (!isOffered(cluster, env)) return [];
  const set = PROXY_VARIABLES.filter((name) => !/^no_proxy$/i.test(name) && (env[name] ?? '') !== '').join(', ');
  return [
    { title, state: 'note', detail: `none is declared, so probes go directly: ${set} has no effect without proxy: env or --proxy env` },
  ];
}
