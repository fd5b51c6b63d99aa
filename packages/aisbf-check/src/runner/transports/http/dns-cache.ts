import { type LookupAddress, lookup } from 'node:dns';
import type { LookupFunction } from 'node:net';

/**
 * Returns a DNS lookup that resolves each name once per run. Node runs lookups in a pool of 4 threads, so repeated lookups of one
 * unresolvable name would otherwise delay those of healthy nodes.
 */
export function createCachedDnsLookup(): LookupFunction {
  const cache = new Map<string, Promise<readonly LookupAddress[]>>();
  const addressesOf = (hostname: string): Promise<readonly LookupAddress[]> => {
    const cached = cache.get(hostname);
    if (cached) return cached;
    const pending = new Promise<readonly LookupAddress[]>((resolve, reject) => {
      lookup(hostname, { all: true }, (error, addresses) => {
        // A failure is not cached, because the local resolver may recover.
        if (error) cache.delete(hostname);
        if (error) reject(error);
        else resolve(addresses);
      });
    });
    cache.set(hostname, pending);
    return pending;
  };
  return (hostname, options, callback) => {
    addressesOf(hostname).then(
      (addresses) => {
        const matching = addresses.filter(
          ({ family }) => !options.family || options.family === family || options.family === `IPv${family}`,
        );
        const [first] = matching;
        if (options.all) callback(null, [...matching]);
        else if (first) callback(null, first.address, first.family);
        else callback(Object.assign(new Error(`no fitting address of ${hostname}`), { code: 'ENOTFOUND' }), '', 0);
      },
      (error: NodeJS.ErrnoException) => callback(error, '', 0),
    );
  };
}
