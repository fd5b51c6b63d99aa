import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test, vi } from 'vitest';
import { startTinyNode, TINY_TOKEN, tinyClusterFile } from '../../cli/tiny-node.js';
import { PLAIN_CONFIG } from './project.js';

const root = join(import.meta.dirname, '../../..');

const suite = (nth: number, options = '{}'): string => `
import { clusterTests } from 'aisbf-check/vitest';
import { test } from 'vitest';
const { document } = await clusterTests(${options});
test('run ${nth} of ' + document.cluster + ' ended with ' + document.exitCode, () => {});
`;

interface Session extends AsyncDisposable {
  /** Saves the test file repeatedly until Vitest has run the saved version. */
  save(nth: number, options?: string): Promise<void>;
}

/** Starts a real `vitest --watch` in a temporary project. The session waits for Vitest's output, never for a fixed time. */
async function startSession(clusterFile: string, env: Readonly<Record<string, string>>, pool: string): Promise<Session> {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-watch-'));
  await mkdir(join(folder, 'node_modules'));
  await symlink(join(root, 'packages', 'aisbf-check'), join(folder, 'node_modules', 'aisbf-check'));
  await symlink(join(root, 'node_modules', 'vitest'), join(folder, 'node_modules', 'vitest'));
  await writeFile(join(folder, 'package.json'), '{ "type": "module" }');
  await writeFile(join(folder, 'aisbf-check.yaml'), clusterFile);
  await writeFile(join(folder, 'vitest.config.mjs'), PLAIN_CONFIG);
  const file = join(folder, 'cluster.test.js');
  await writeFile(file, suite(0));
  let output = '';
  const vitest = join(root, 'node_modules', 'vitest', 'vitest.mjs');
  const child = execa(process.execPath, [vitest, '--watch', '--reporter=verbose', `--pool=${pool}`], {
    cwd: folder,
    env: { PATH: process.env['PATH'] ?? '', HOME: folder, TMPDIR: join(folder, 'node_modules'), TINY_TOKEN, NO_COLOR: '1', ...env },
    extendEnv: false,
    reject: false,
    stdin: 'pipe',
    all: true,
  });
  child.all.on('data', (data) => {
    output += String(data);
  });
  const save: Session['save'] = async (nth, options) => {
    await vi.waitFor(
      async () => {
        // The save is repeated because Vitest's file watcher may not be ready yet.
        if (nth > 0) await writeFile(file, suite(nth, options));
        await vi.waitFor(() => expect(output).toContain(`run ${nth} of tiny ended with 0`), { timeout: 5_000, interval: 50 });
      },
      { timeout: 100_000, interval: 50 },
    );
  };
  return {
    save,
    async [Symbol.asyncDispose]() {
      child.kill();
      await child;
      await rm(folder, { recursive: true, force: true });
    },
  };
}

describe.each(['forks', 'threads'])('vitest --watch with %s', (pool) => {
  test('probes in its first run only, until the options change', async () => {
    await using node = await startTinyNode();
    await using session = await startSession(tinyClusterFile([node]), {}, pool);
    await session.save(0);
    const first = node.requests.length;
    expect(first).toBeGreaterThan(0);
    await session.save(1);
    await session.save(2);
    expect(node.requests).toHaveLength(first);
    await session.save(3, "{ nodes: ['n1'] }");
    expect(node.requests.length).toBeGreaterThan(first);
  });
});

describe('probing on every rerun', () => {
  test('is enabled by AISBF_CHECK_WATCH=probe', async () => {
    await using node = await startTinyNode();
    await using session = await startSession(tinyClusterFile([node]), { AISBF_CHECK_WATCH: 'probe' }, 'forks');
    await session.save(0);
    const first = node.requests.length;
    await session.save(1);
    expect(node.requests.length).toBeGreaterThan(first);
  });
});
