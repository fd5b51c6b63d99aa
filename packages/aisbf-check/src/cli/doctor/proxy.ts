import type { Cluster } from '../../cluster-file/cluster.js';
import { ignoredProxyOf } from '../../cluster-file/ignored-proxy.js';
import { proxyDocument, proxyText } from '../../report/proxy-text.js';
import type { Io } from '../process/io.js';
import type { Complaint } from './complaint.js';

export function proxyComplaints(cluster: Cluster, env: Io['env']): readonly Complaint[] {
  const title = 'proxy';
  const declared = proxyDocument(cluster);
  if (declared !== undefined) {
    const isUsed = Object.values(declared.places).some((url) => url !== null);
    return [{ title, state: isUsed ? 'ok' : 'note', detail: proxyText(declared) }];
  }
  const setVariables = ignoredProxyOf(cluster, env)?.variables.join(', ');
  if (setVariables === undefined) return [];
  return [
    {
      title,
      state: 'note',
      detail: `none is declared, so probes go directly; ${setVariables} has no effect without proxy: env or --proxy env`,
    },
  ];
}
