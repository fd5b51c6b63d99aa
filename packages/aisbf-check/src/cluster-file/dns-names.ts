import { isIP } from 'node:net';
import { omitUndefined } from '../model/omit-undefined.js';
import type { Cluster, ClusterNode, DnsName } from './cluster.js';
import { matchesNoProxy } from './no-proxy.js';

/** Returns the host of a URL without the brackets of an IPv6 address, which a resolver does not accept. */
export const hostOf = (url: string): string => new URL(url).hostname.replace(/^\[(.*)\]$/, '$1');

export function urlAt(url: string, address: string): string {
  const moved = new URL(url);
  moved.hostname = isIP(address) === 6 ? `[${address}]` : address;
  return moved.href.replace(/\/$/, '');
}

const byNumbers = new Intl.Collator('en', { numeric: true }).compare;

/**
 * Returns one address for each machine, sorted. DNS does not say which IPv6 address belongs to which IPv4 address, so only the family with
 * more addresses counts. IPv4 wins a tie, because AISBF listens on 0.0.0.0 by default.
 */
export function machinesAmong(addresses: readonly string[]): readonly string[] {
  const ofFamily = (family: number): readonly string[] => [...new Set(addresses)].filter((address) => isIP(address) === family);
  const [version4, version6] = [ofFamily(4), ofFamily(6)];
  return (version6.length > version4.length ? version6 : version4).toSorted(byNumbers);
}

/** The number of addresses without which a run fails. */
export const minimumOf = ({ count }: DnsName): number => count ?? 1;

/** Builds a node that is reached at one address, with the Host header and the TLS name of the DNS name. */
export function nodeOf(name: DnsName, index: number, address = hostOf(name.url)): ClusterNode {
  const { id, url, host = new URL(url).host, standby, workers } = name;
  const isHttps = new URL(url).protocol === 'https:' && URL.canParse(`https://${host}`);
  const tls = isHttps ? { serverName: hostOf(`https://${host}`), ...name.tls } : name.tls;
  return { id: `${id}-${index + 1}`, url: urlAt(url, address), host, ...omitUndefined({ tls, standby, workers }), dns: id };
}

export const fixedNodes = ({ nodes }: Cluster): readonly ClusterNode[] => nodes.filter(({ dns }) => dns === undefined);

/** Gives each DNS name `count` nodes without a lookup. They serve to validate specs and options, and to plan a lab. */
export function withPlaceholderNodes(cluster: Cluster, defaultCount = 1): Cluster {
  if (cluster.dns === undefined) return cluster;
  const placeholders = cluster.dns.flatMap((name) => Array.from({ length: name.count ?? defaultCount }, (_, index) => nodeOf(name, index)));
  return { ...cluster, nodes: [...fixedNodes(cluster), ...placeholders] };
}

/** If a DNS name bypasses the proxy, its addresses do too. */
export function withDirectAddresses(cluster: Cluster): Cluster {
  const { proxy, dns } = cluster;
  if (proxy === undefined || dns === undefined) return cluster;
  const direct = dns.filter(({ url }) => matchesNoProxy(new URL(url), proxy.noProxy)).flatMap(({ addresses = [] }) => addresses);
  return { ...cluster, proxy: { ...proxy, noProxy: [...new Set([...proxy.noProxy, ...direct])] } };
}

/** Says what a DNS name lacks, or returns undefined if it has enough addresses. */
export function shortageOf(name: DnsName): string | undefined {
  const { url, addresses, problem } = name;
  if (addresses === undefined || addresses.length >= minimumOf(name)) return undefined;
  if (addresses.length === 0) return `${hostOf(url)} has no address${problem === undefined ? '' : ` (${problem})`}`;
  return `${hostOf(url)} has ${addresses.length} of ${minimumOf(name)} addresses`;
}

/** https://developer.hashicorp.com/consul/docs/reference/agent/configuration-file/dns */
const CONSUL_ANSWER_LIMIT = 3;
/** Consul's domain can be changed, but the label for the kind of lookup stays. */
const CONSUL_NAME = /\.(consul|service|query)(\.|$)/;

/** Returns a hint if the name server may have left out addresses without saying so. */
export function answerLimitOf({ url, count = Number.POSITIVE_INFINITY, addresses = [] }: DnsName): string | undefined {
  if (addresses.length !== CONSUL_ANSWER_LIMIT || count <= CONSUL_ANSWER_LIMIT || !CONSUL_NAME.test(hostOf(url))) return undefined;
  return `Consul returns only ${CONSUL_ANSWER_LIMIT} addresses unless its agents set dns_config.enable_truncate = true`;
}

/** Returns `node-2 (10.0.0.7)` for a node of a DNS name, because its id is only its position among the addresses. */
export const nodeLabel = ({ id, url, dns }: ClusterNode): string => (dns === undefined ? id : `${id} (${hostOf(url)})`);

/** Returns the ids that the missing nodes of all DNS names would have. */
export const missingNodeIds = ({ dns = [] }: Cluster): readonly string[] =>
  dns.flatMap((name) => Array.from({ length: minimumOf(name) }, (_, index) => nodeOf(name, index).id).slice(name.addresses?.length ?? 0));
