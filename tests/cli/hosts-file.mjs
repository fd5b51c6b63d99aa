import dns from 'node:dns';
import { readFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { isIP } from 'node:net';
import { callbackify } from 'node:util';

/** Looks up names that end in .test in this file, until the returned function is called. */
export function useHostsFile(file) {
  const [lookup, promisedLookup] = [dns.lookup, dns.promises.lookup];
  dns.promises.lookup = async (name, options) => {
    if (!name.endsWith('.test')) return promisedLookup(name, options);
    const lines = readFileSync(file, 'utf8').split('\n');
    const addresses = lines.map((line) => line.split(' ')).flatMap(([address, host]) => (host === name ? [address] : []));
    if (addresses.length === 0) throw Object.assign(new Error(`getaddrinfo ENOTFOUND ${name}`), { code: 'ENOTFOUND' });
    return addresses.map((address) => ({ address, family: isIP(address) }));
  };
  dns.lookup = (name, ...rest) => (name.endsWith('.test') ? callbackify(dns.promises.lookup) : lookup)(name, ...rest);
  syncBuiltinESMExports();
  return () => {
    [dns.lookup, dns.promises.lookup] = [lookup, promisedLookup];
    syncBuiltinESMExports();
  };
}

// A child process loads this file with --import.
if (process.env.TEST_HOSTS) useHostsFile(process.env.TEST_HOSTS);
