import { expect, test, vi } from 'vitest';
import { parseCluster } from '../cluster-file/load.js';
import { withCleanupOnInterrupt } from './worker-interrupt.js';

const cluster = parseCluster('nodes: ["http://n1.test"]', { file: 'aisbf-check.yaml', env: {}, readFile: () => '' });
const countListeners = (): number[] => ['SIGINT', 'SIGTERM', 'disconnect'].map((event) => process.listenerCount(event));

test('only a run that may write test data or send chats handles signals, and only while it lasts', async () => {
  const before = countListeners();
  const listens = async (): Promise<boolean[]> => countListeners().map((count, index) => count !== before[index]);
  expect(await withCleanupOnInterrupt({ ...cluster, allow: [] }, listens)).toEqual([false, false, false]);
  expect(await withCleanupOnInterrupt({ ...cluster, allow: ['spends'] }, listens)).toEqual([true, true, true]);
  expect(await withCleanupOnInterrupt({ ...cluster, allow: ['mutates'] }, listens)).toEqual([true, true, true]);
  expect(countListeners()).toEqual(before);
});

test('if Vitest exits, the run is aborted, and the worker ends only after its cleanup', async () => {
  using kill = vi.spyOn(process, 'kill').mockReturnValue(true);
  using stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  await withCleanupOnInterrupt({ ...cluster, allow: ['mutates'] }, async ({ signal }) => {
    process.listeners('disconnect').at(-1)?.();
    expect(signal?.reason).toBe('Vitest has exited');
    expect(kill).not.toHaveBeenCalled();
  });
  expect(kill).toHaveBeenCalledExactlyOnceWith(process.pid, 'SIGKILL');
  expect(stderr).not.toHaveBeenCalled();
});
