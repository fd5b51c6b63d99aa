import { mkdir, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import { defineFault, expectedFinding, type Lab, LabNotStarted, needs, proveRedisRefusesWrites, suspect, waitUntil } from '../toolkit.js';

const SAVE_TIMEOUT_MS = 30_000;

async function save(lab: Lab): Promise<void> {
  await lab.redis.command('BGSAVE');
  const hasEnded = async () => /^rdb_bgsave_in_progress:0/m.test(String(await lab.redis.command('INFO', 'persistence')));
  await waitUntil(hasEnded, {
    timeoutMs: SAVE_TIMEOUT_MS,
    timeoutError: () => new LabNotStarted('Failed to make a save of Redis fail: BGSAVE has not ended. Please check the log of Redis.'),
  });
}

async function dumpFile(lab: Lab): Promise<string> {
  const reply = await lab.redis.command('CONFIG', 'GET', 'dir');
  const folder: unknown = Array.isArray(reply) ? reply[1] : undefined;
  if (typeof folder !== 'string')
    throw new Error('Failed to find the folder of Redis: CONFIG GET dir returned none. Please check its log.');
  return join(folder, 'dump.rdb');
}

/**
 * Redis failed to write its dump file, and refuses writes until a save succeeds. The lab enables saving, blocks the file's path with a
 * folder, and triggers a save.
 */
export const redisCannotSave = defineFault({
  id: 'redis-cannot-save',
  title: 'the shared Redis cannot save to disk and refuses writes',
  worksOnRealNodes: true,
  requiresLabEngine: 'native',
  targetKind: 'none',
  requires: [needs.redis, needs.workingProvider],
  async injectAfterNodesStart({ lab }) {
    // Redis refuses writes after a failed save only if it has a save rule. This rule (1,000,000 changes in 1 hour) never triggers.
    await lab.redis.command('CONFIG', 'SET', 'save', '3600 1000000');
    await mkdir(await dumpFile(lab));
    await save(lab);
  },
  async revert({ lab }) {
    await lab.redis.command('CONFIG', 'SET', 'save', '');
    await rmdir(await dumpFile(lab));
  },
  proveActive: ({ lab }) => proveRedisRefusesWrites(lab, 'MISCONF'),
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'cache', fixCategory: 'infrastructure', suspects: [suspect.store('redis')] }),
});
