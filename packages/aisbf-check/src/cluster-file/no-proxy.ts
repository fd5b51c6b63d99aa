import { BlockList, isIP } from 'node:net';

const normaliseHost = (host: string): string =>
  host
    .replace(/^\[(.*)\]$/, '$1')
    .replace(/\.$/, '')
    .toLowerCase();

const familyOf = (address: string): 'ipv4' | 'ipv6' => (isIP(address) === 6 ? 'ipv6' : 'ipv4');

function isWithin(address: string, range: string): boolean {
  const [, network, bits] = /^([^/]+)\/(\d{1,3})$/.exec(range) ?? [];
  if (network === undefined || isIP(address) === 0 || isIP(network) === 0) return false;
  const maxPrefixBits = isIP(network) === 6 ? 128 : 32;
  if (Number(bits) > maxPrefixBits) return false;
  const list = new BlockList();
  list.addSubnet(network, Number(bits), familyOf(network));
  return list.check(address, familyOf(address));
}

/** Whether a host is this machine: 127.0.0.0/8, ::1 or localhost. It does no DNS lookup. */
export function isLoopback(hostname: string): boolean {
  const host = normaliseHost(hostname);
  if (host === 'localhost' || host.endsWith('.localhost')) return true;
  return isIP(host) !== 0 && (host === '::1' || isWithin(host, '127.0.0.0/8'));
}

/** Whether nobody on the network can read the traffic with this address. A run never reaches loopback through a proxy. */
export function isProtectedAddress(url: string): boolean {
  const { protocol, hostname } = new URL(url);
  return protocol === 'https:' || isLoopback(hostname);
}

function parseEntry(text: string): { readonly host: string; readonly port?: string } {
  if (isIP(text) === 6) return { host: text };
  const [, host, port] = /^(.*):(\d+)$/.exec(text) ?? [];
  return host === undefined || port === undefined ? { host: normaliseHost(text) } : { host: normaliseHost(host), port };
}

function matches({ hostname, port, protocol }: URL, text: string): boolean {
  if (text === '*') return true;
  const host = normaliseHost(hostname);
  if (text.includes('/')) return isWithin(host, text);
  const entry = parseEntry(text.toLowerCase());
  const effectivePort = port || (protocol === 'https:' ? '443' : '80');
  if (entry.port !== undefined && entry.port !== effectivePort) return false;
  const domain = entry.host.replace(/^\*?\./, '');
  if (host === domain) return true;
  const isHostName = isIP(host) === 0;
  return isHostName && domain !== '' && host.endsWith(`.${domain}`);
}

/**
 * Whether a URL matches a NO_PROXY list. An entry is a domain with its subdomains (`example.com`, `.example.com`, `*.example.com`), an IP
 * address, a range (`10.0.0.0/8`), or `*` for everything. Domains and addresses may have a port. It does no DNS lookup.
 */
export const matchesNoProxy = (url: URL, noProxy: readonly string[]): boolean => noProxy.some((entry) => matches(url, entry));
