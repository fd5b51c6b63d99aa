import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { LOOPBACK } from 'fake-aisbf/net';
import type { ClusterDocument } from '../files/cluster-document.js';
import type { Lab } from '../lab.js';
import type { LabNode } from '../lab-parts.js';
import { type Authority, makeAuthority } from '../net/certificate.js';
import { startTlsFront, type TlsFront } from '../net/tls-front.js';

/** The certificates of the nodes that the fault does not target are valid for this many days. */
const HEALTHY_CERTIFICATE_DAYS = 60;

/** A proxy (`front`) that terminates TLS for one node. */
export interface NodeTlsProxy {
  /** The node's id in the lab. */
  readonly node: string;
  /** The node's id in the cluster file. */
  readonly name: string;
  /** The path of the CA certificate. */
  readonly ca: string;
  readonly front: TlsFront;
}

async function startNodeTlsProxy(node: LabNode, authority: Authority, ca: string, daysLeft: number): Promise<NodeTlsProxy> {
  const { id, name } = node.spec;
  const { hostname, port } = new URL(node.url);
  const front = await startTlsFront({ host: hostname, port: Number(port) }, authority.issue(name, daysLeft));
  return { node: id, name, ca, front };
}

const keyOf = (target: string): string => `behind-tls:${target}`;

const isPlainHttp = (url: string): boolean => url.startsWith('http:');

/** Points the cluster file at the TLS proxies. A node that already uses TLS keeps its URL, unless it is the fault's target. */
function withTlsUrls(document: ClusterDocument, fronts: readonly NodeTlsProxy[], target: string): ClusterDocument {
  return {
    ...document,
    nodes: document.nodes.map((node) => {
      const found = fronts.find(({ name }) => name === node.id);
      if (found === undefined || (!isPlainHttp(node.url) && found.node !== target)) return node;
      return { ...node, url: `https://${LOOPBACK}:${found.front.port}`, tls: { ca: found.ca } };
    }),
  };
}

/**
 * Puts a TLS proxy in front of every node, for the certificate faults. The certificate of `target` expires in `daysLeft` days, which may
 * be negative.
 */
export async function putBehindTls(lab: Lab, target: string, daysLeft: number): Promise<readonly NodeTlsProxy[]> {
  const authority = makeAuthority();
  const ca = join(lab.internals.warden.dir, `authority-${target}.pem`);
  await writeFile(ca, authority.cert);
  const fronts = await Promise.all(
    lab.nodes.map((node) => startNodeTlsProxy(node, authority, ca, node.spec.id === target ? daysLeft : HEALTHY_CERTIFICATE_DAYS)),
  );
  lab.internals.cluster.put(keyOf(target), (document) => withTlsUrls(document, fronts, target));
  return fronts;
}

/** Reverts `putBehindTls`. */
export function removeTlsProxies(lab: Lab, target: string, fronts: readonly NodeTlsProxy[]): void {
  lab.internals.cluster.drop(keyOf(target));
  for (const { front } of fronts) front.close();
}
