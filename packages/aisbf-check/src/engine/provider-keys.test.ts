import { range } from 'es-toolkit';
import { expect, test, vi } from 'vitest';
import { baseCluster } from '../../testing/checks/context.js';
import { contractFor } from '../contracts/registry.js';
import { mayFetchProviderKeys } from './provider-keys.js';

test("the nodes' addresses are read once, however many requests ask, and a balancer's still counts", () => {
  const readUrl = vi.fn(() => 'https://node.example');
  const nodes = range(3).map((index) => Object.defineProperty({ id: `n${index}`, url: '' }, 'url', { get: readUrl }));
  const ctx = { cluster: { ...baseCluster, nodes }, contract: contractFor('aisbf-0.99'), seed: 'seed' };
  expect(range(10).every(() => mayFetchProviderKeys(ctx))).toBe(true);
  expect(mayFetchProviderKeys(ctx, 'http://balancer.example')).toBe(false);
  expect(readUrl).toHaveBeenCalledTimes(nodes.length);
});
