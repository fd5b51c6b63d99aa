import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa, type Options } from 'execa';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { aFinding } from '../../../packages/aisbf-check/testing/report/a-view.js';
import { writeReproduction } from '../../../packages/lab/src/reproduce/write-reproduction.js';
import { labSpec } from '../../../packages/lab/src/spec/lab-spec.js';
import { type RootlessDocker, startRootlessDocker, whyRootlessIsUnavailable } from './support/rootless-docker.js';

const MINUTES = 60_000;
const root = fileURLToPath(new URL('../../..', import.meta.url));
const BIN = join(root, 'packages/aisbf-check/bin/aisbf-check.js');
const skipReason = await whyRootlessIsUnavailable();

describe.skipIf(skipReason !== undefined)(`with a rootless engine${skipReason === undefined ? '' : ` (${skipReason})`}`, () => {
  let engine: RootlessDocker;
  beforeAll(async () => {
    engine = await startRootlessDocker();
  }, 5 * MINUTES);
  afterAll(() => engine?.[Symbol.asyncDispose](), MINUTES);

  const lab = (...words: readonly string[]) =>
    execa(process.execPath, [BIN, 'lab', '--nodes', '1', ...words, '--', 'true'], { env: { DOCKER_HOST: engine.host }, reject: false });

  it('a lab runs as processes, and says why it cannot run in containers', { timeout: MINUTES }, async () => {
    expect(await lab()).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('with the engine native') });
    const { exitCode, stderr } = await lab('--engine', 'docker');
    expect(exitCode).not.toBe(0);
    expect(stderr).toMatch(/out of reach of this machine \(Docker Desktop or rootless\)\. Please use --engine native/);
  });

  it('the compose file of a reproduction runs the whole lab in one container', { timeout: 5 * MINUTES }, async () => {
    const { stdout: image } = await execa(process.execPath, [join(root, 'scripts/images.mjs'), 'lab'], {
      env: { DOCKER_HOST: engine.host },
    });
    // The compose file mounts the project that contains it.
    const folder = await mkdtemp(join(root, 'reports', 'rootless-'));
    await chmod(folder, 0o755);
    const options: Options = { cwd: folder, env: { DOCKER_HOST: engine.host, AISBF_CHECK_IMAGE_LAB: image } };
    const compose = (...words: readonly string[]) => execa('docker-compose', words, { ...options, reject: false, all: true });
    try {
      const shape = { spec: labSpec({ nodes: 2 }), undeclared: [], upstreamHeader: true, madeUp: [] };
      const likeness = { same: 1, of: 1, more: 0, share: 1 };
      await writeReproduction(
        folder,
        shape,
        { faults: ['node-auth-off:aisbf-2'], likeness, findsTheSame: true, found: [] },
        { findings: [aFinding()] },
      );
      await compose('up', '--detach');
      await vi.waitFor(async () => expect((await compose('logs')).all).toContain('Ctrl-C ends it'), {
        timeout: 2 * MINUTES,
        interval: 500,
      });
      const inside = '. /tmp/aisbf-lab-*/lab.env && node_modules/.bin/aisbf-check diagnose --check auth-matrix -o short';
      const { exitCode, all } = await compose('exec', '-T', 'lab', 'sh', '-c', inside);
      expect(all).toContain('Authentication is disabled on aisbf-2');
      expect(exitCode).toBe(1);
    } finally {
      await compose('down');
      await rm(folder, { recursive: true, force: true });
    }
  });
});
