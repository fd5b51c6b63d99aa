import { BlockList, isIP } from 'node:net';

/** Normalises a host name: it removes the brackets of `[::1]` and the final dot of `localhost.`, and uses lower case. */
const normaliseHost = (host: string): string =>
  host
    .replace(/^\[(.*)\]$/, '$1')
    .replace(/\.$/, '')
    .toLowerCase();

const familyOf = (address: string): 'ipv4' | 'ipv6' => (isIP(address) === 6 ? 'ipv6' : 'ipv4');

/** Whether an address is within a CIDR range such as `10.0.0.0/8`. An invalid range matches nothing. */
function isWithin(address: string, range: string): boolean {
  const [, network, bits] = /^([^/]+)\/(\d{1,3})$/.exec(range) ?? [];
  if (network === undefined || isIP(address) === 0 || isIP(network) === 0) return false;
  if (Number(bits) > (isIP(network) === 6 ? 128 : 32)) return false;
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

/** Splits a NO_PROXY entry such as `example.com:8443`, `[fd00::1]:80` or `fd00::1` into host and port. */
function entryOf(text: string): { readonly host: string; readonly port?: string } {
  if (isIP(text) === 6) return { host: text };
  const [, host, port] = /^(.*):(\d+)$/.exec(text) ?? [];
  return host === undefined || port === undefined ? { host: normaliseHost(text) } : { host: normaliseHost(host), port };
}

function matches({ hostname, port, protocol }: URL, text: string): boolean {
  if (text === '*') return true;
  const host = normaliseHost(hostname);
  if (text.includes('/')) return isWithin(host, text);
  const entry = entryOf(text.toLowerCase());
  if (entry.port !== undefined && entry.port !== (port || (protocol === 'https:' ? '443' : '80'))) return false;
  const name = entry.host.replace(/^\*?\./, '');
  return host === name || (isIP(host) === 0 && name !== '' && host.endsWith(`.${name}`));
}

/**
 * Whether a URL matches a NO_PROXY list. An entry is a domain with its subdomains (`example.com`, `.example.com`, `*.example.com`), an IP
 * address, a range (`10.0.0.0/8`), or `*` for everything. Domains and addresses may have a port. It does no DNS lookup.
 */
export const matchesNoProxy = (url: URL, noProxy: readonly string[]): boolean => noProxy.some((entry) => matches(url, entry));
