import type { Cluster } from '../../cluster-file/cluster.js';
import { proxyUses } from '../../cluster-file/proxy-for.js';
import { FROM_ENVIRONMENT, PROXY_VARIABLES, resolveProxy } from '../../cluster-file/proxy-setting.js';
import { proxyDocument, proxyText } from '../../report/proxy-text.js';
import type { Io } from '../process/io.js';
import type { Complaint } from './complaint.js';

/** Returns true if the proxy variables of the environment would apply to this cluster under `proxy: env`. */
function hasProxyInEnvironment(cluster: Cluster, env: Io['env']): boolean {
  const resolved = resolveProxy(FROM_ENVIRONMENT, 'option', { env, folder: '.', readFile: () => '' });
  return resolved.ok && proxyUses({ ...cluster, proxy: resolved.value }).some(({ proxy }) => proxy !== undefined);
}

/** Returns the line of `doctor` about proxies: which targets use the declared proxy, or that the proxy variables are set but ignored. */
export function proxyComplaints(cluster: Cluster, env: Io['env']): readonly Complaint[] {
  const title = 'proxy';
  const declared = proxyDocument(cluster);
  if (declared !== undefined) {
    const isUsed = Object.values(declared.places).some((url) => url !== null);
    return [{ title, state: isUsed ? 'ok' : 'note', detail: proxyText(declared) }];
  }
  if (!hasProxyInEnvironment(cluster, env)) return [];
  const setVariables = PROXY_VARIABLES.filter((name) => !/^no_proxy$/i.test(name) && (env[name] ?? '') !== '').join(', ');
  return [
    {
      title,
      state: 'note',
      detail: `none is declared, so probes go directly: ${setVariables} has no effect without proxy: env or --proxy env`,
    },
  ];
}
