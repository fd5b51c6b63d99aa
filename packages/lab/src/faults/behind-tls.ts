import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { LOOPBACK } from 'fake-aisbf/net';
import type { ClusterDocument } from '../files/cluster-document.js';
import type { Lab } from '../lab.js';
import type { LabNode } from '../lab-parts.js';
import { type Authority, makeAuthority } from '../net/certificate.js';
import { startTlsFront, type TlsFront } from '../net/tls-front.js';

const GOOD_DAYS = 60;

export interface Fronted {
  readonly node: string;
  readonly name: string;
  readonly ca: string;
  readonly front: TlsFront;
}

async function frontOf(node: LabNode, authority: Authority, ca: string, daysLeft: number): Promise<Fronted> {
  const { id, name } = node.spec;
  const { hostname, port } = new URL(node.url);
  const front = await startTlsFront({ host: hostname, port: Number(port) }, authority.issue(name, daysLeft));
  return { node: id, name, ca, front };
}

const keyOf = (target: string): string => `behind-tls:${target}`;

/** In a cluster that is asked over TLS already only the sick node gets another front. */
const isPlain = (url: string): boolean => url.startsWith('http:');

function sent(document: ClusterDocument, fronts: readonly Fronted[], sick: string): ClusterDocument {
  return {
    ...document,
    nodes: document.nodes.map((node) => {
      const found = fronts.find(({ name }) => name === node.id);
      if (found === undefined || (!isPlain(node.url) && found.node !== sick)) return node;
      return { ...node, url: `https://${LOOPBACK}:${found.front.port}`, tls: { ca: found.ca } };
    }),
  };
}

/** Clients ask every node over TLS from now on; the certificate of the one at `place` holds for so many days, the others' for long. */
export async function putBehindTls(lab: Lab, target: string, daysLeft: number): Promise<readonly Fronted[]> {
  const authority = makeAuthority();
  const ca = join(lab.internals.warden.dir, `authority-${target}.pem`);
  await writeFile(ca, authority.cert);
  const fronts = await Promise.all(lab.nodes.map((node) => frontOf(node, authority, ca, node.spec.id === target ? daysLeft : GOOD_DAYS)));
  lab.internals.cluster.put(keyOf(target), (document) => sent(document, fronts, target));
  return fronts;
}

export function takeFromTls(lab: Lab, target: string, fronts: readonly Fronted[]): void {
  lab.internals.cluster.drop(keyOf(target));
  for (const { front } of fronts) front.close();
}
