import { expect, test } from 'vitest';
import { exposedAddresses, loopbackBindings } from './published-ports.js';

test('ports on loopback and unpublished ports are not exposed', () => {
  expect(exposedAddresses({ ...loopbackBindings([3306]), '33060/tcp': null })).toEqual([]);
});

test.each(['', '0.0.0.0', '::', '192.0.2.1'])('a port that is also bound to "%s" is exposed', (address) => {
  const bindings = ['127.0.0.1', address].map((HostIp) => ({ HostIp, HostPort: '4000' }));
  expect(exposedAddresses({ '6379/tcp': bindings })).toEqual([expect.stringContaining(`${address}:4000`)]);
});
