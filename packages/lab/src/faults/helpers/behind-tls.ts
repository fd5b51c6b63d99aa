import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { LOOPBACK } from 'fake-aisbf/net';
import { type CertificateAuthority, createCertificateAuthority } from '../../components/net/certificate.js';
import { startTlsFront, type TlsFront } from '../../components/net/tls-front.js';
import type { ClusterDocument } from '../../generated-files/cluster-document.js';
import type { Lab } from '../../model/lab.js';
import type { LabNode } from '../../model/lab-parts.js';
import { labTempDir } from './lab-access.js';

/** The certificates of the nodes that the fault does not target are valid for this many days. */
const HEALTHY_CERTIFICATE_DAYS = 60;

export interface NodeTlsProxy {
  readonly labId: string;
  readonly clusterFileId: string;
  /** The path of the CA certificate. */
  readonly ca: string;
  readonly server: TlsFront;
}

async function startNodeTlsProxy(node: LabNode, authority: CertificateAuthority, ca: string, daysLeft: number): Promise<NodeTlsProxy> {
  const { id, name } = node.spec;
  const { hostname, port } = new URL(node.url);
  const server = await startTlsFront({ host: hostname, port: Number(port) }, authority.issue(name, daysLeft));
  return { labId: id, clusterFileId: name, ca, server };
}

const editKeyFor = (target: string): string => `behind-tls:${target}`;

const isPlainHttp = (url: string): boolean => url.startsWith('http:');

/** A node that already uses TLS keeps its URL, unless it is the fault's target. */
function withTlsUrls(clusterFile: ClusterDocument, tlsProxies: readonly NodeTlsProxy[], target: string): ClusterDocument {
  return {
    ...clusterFile,
    nodes: clusterFile.nodes.map((node) => {
      const proxy = tlsProxies.find(({ clusterFileId }) => clusterFileId === node.id);
      if (proxy === undefined) return node;
      const needsTlsUrl = isPlainHttp(node.url) || proxy.labId === target;
      return needsTlsUrl ? { ...node, url: `https://${LOOPBACK}:${proxy.server.port}`, tls: { ca: proxy.ca } } : node;
    }),
  };
}

/**
 * Puts a TLS proxy in front of every node, for the certificate faults. The certificate of the node `target` expires in `daysLeft` days,
 * which may be negative.
 */
export async function putBehindTls(lab: Lab, target: string, daysLeft: number): Promise<readonly NodeTlsProxy[]> {
  const authority = await createCertificateAuthority();
  const ca = join(labTempDir(lab), `authority-${target}.pem`);
  await writeFile(ca, authority.cert);
  const tlsProxies = await Promise.all(
    lab.nodes.map((node) => startNodeTlsProxy(node, authority, ca, node.spec.id === target ? daysLeft : HEALTHY_CERTIFICATE_DAYS)),
  );
  lab.internals.cluster.put(editKeyFor(target), (clusterFile) => withTlsUrls(clusterFile, tlsProxies, target));
  return tlsProxies;
}

/** Reverts `putBehindTls`. */
export function removeTlsProxies(lab: Lab, target: string, tlsProxies: readonly NodeTlsProxy[]): void {
  lab.internals.cluster.drop(editKeyFor(target));
  for (const { server } of tlsProxies) server.close();
}
