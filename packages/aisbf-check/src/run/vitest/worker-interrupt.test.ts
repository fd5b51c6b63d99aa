import { expect, test } from 'vitest';
import { parseCluster } from '../../cluster-file/load.js';
import { withCleanupOnInterrupt } from './worker-interrupt.js';

const cluster = parseCluster('nodes: ["http://n1.test"]', { file: 'aisbf-check.yaml', env: {}, readFile: () => '' });
const countListeners = (): number[] => ['SIGINT', 'SIGTERM', 'disconnect'].map((event) => process.listenerCount(event));

test('only a run that may write test data handles signals, and only while it lasts', async () => {
  const before = countListeners();
  const listens = async (): Promise<boolean[]> => countListeners().map((count, index) => count !== before[index]);
  expect(await withCleanupOnInterrupt({ ...cluster, allow: ['spends'] }, listens)).toEqual([false, false, false]);
  expect(await withCleanupOnInterrupt({ ...cluster, allow: ['mutates'] }, listens)).toEqual([true, true, true]);
  expect(countListeners()).toEqual(before);
});
