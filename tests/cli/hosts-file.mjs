// Loaded with --import: names that end in .test are looked up in the hosts file that $TEST_HOSTS names.
import dns from 'node:dns';
import { readFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { isIP } from 'node:net';
import { callbackify } from 'node:util';

const systemLookup = dns.promises.lookup;

dns.promises.lookup = async (name, options) => {
  if (!name.endsWith('.test')) return systemLookup(name, options);
  const lines = readFileSync(process.env.TEST_HOSTS, 'utf8').split('\n');
  const addresses = lines.map((line) => line.split(' ')).flatMap(([address, host]) => (host === name ? [address] : []));
  if (addresses.length === 0) throw Object.assign(new Error(`getaddrinfo ENOTFOUND ${name}`), { code: 'ENOTFOUND' });
  return addresses.map((address) => ({ address, family: isIP(address) }));
};

const { lookup } = dns;
dns.lookup = (name, ...rest) => (name.endsWith('.test') ? callbackify(dns.promises.lookup) : lookup)(name, ...rest);
syncBuiltinESMExports();
