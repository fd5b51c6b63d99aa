import type { Cluster } from '../../cluster-file/cluster.js';
import { proxyUses } from '../../cluster-file/proxy-for.js';
import { FROM_ENVIRONMENT, PROXY_VARIABLES, resolveProxy } from '../../cluster-file/proxy-setting.js';
import { proxyDocument, proxyText } from '../../report/proxy-text.js';
import type { Io } from '../process/io.js';
import type { Complaint } from './complaint.js';

function hasProxyInEnvironment(cluster: Cluster, env: Io['env']): boolean {
  // This resolves the setting as the option `--proxy env` would. That setting refers to no file, so `readFile` is a stub.
  const resolved = resolveProxy(FROM_ENVIRONMENT, 'option', { env, folder: '.', readFile: () => '' });
  if (!resolved.ok) return false;
  const targets = proxyUses({ ...cluster, proxy: resolved.value });
  return targets.some(({ proxy }) => proxy !== undefined);
}

export function proxyComplaints(cluster: Cluster, env: Io['env']): readonly Complaint[] {
  const title = 'proxy';
  const declared = proxyDocument(cluster);
  if (declared !== undefined) {
    const isUsed = Object.values(declared.places).some((url) => url !== null);
    return [{ title, state: isUsed ? 'ok' : 'note', detail: proxyText(declared) }];
  }
  if (!hasProxyInEnvironment(cluster, env)) return [];
  const proxyUrlVariables = PROXY_VARIABLES.filter((name) => !/^no_proxy$/i.test(name));
  const setVariables = proxyUrlVariables.filter((name) => Boolean(env[name])).join(', ');
  return [
    {
      title,
      state: 'note',
      detail: `none is declared, so probes go directly; ${setVariables} has no effect without proxy: env or --proxy env`,
    },
  ];
}
