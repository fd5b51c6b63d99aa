import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa, type Options } from 'execa';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { aFinding } from '../../../packages/aisbf-check/testing/report/a-view.js';
import { labSpec } from '../../../packages/lab/src/topology/lab-spec.js';
import type { DrillReport } from '../../../packages/lab/src/uses/drill/report.js';
import { writeReproduction } from '../../../packages/lab/src/uses/reproduce/write-reproduction.js';
import { type RootlessDocker, startRootlessDocker, whyRootlessIsUnavailable } from './support/rootless-docker.js';

const MINUTES = 60_000;
const root = fileURLToPath(new URL('../../..', import.meta.url));
const DESCRIBE_LAB = `
import { startLab } from 'aisbf-check/lab';
const lab = await startLab({ engine: 'auto', nodes: 2, faults: ['node-on-sqlite:aisbf-2'] });
try {
  const { docker, link } = lab.internals.docker;
  const mounts = (await docker.listContainers()).flatMap(({ Mounts }) => Mounts);
  console.log(lab.engine + ', direct: ' + link.isDirect + ', mounts: ' + mounts.length);
  await lab.inject('node-disk-full').catch(({ message }) => console.log(message));
  const { findings } = await lab.diagnose({ checks: ['identities', 'shared-database', 'shared-cache'] });
  console.log(findings.map(({ title }) => title).join());
} finally {
  await lab.stop();
}`;
const skipReason = await whyRootlessIsUnavailable();

describe.skipIf(skipReason !== undefined)(`with a rootless engine${skipReason === undefined ? '' : ` (${skipReason})`}`, () => {
  let engine: RootlessDocker;
  beforeAll(async () => {
    engine = await startRootlessDocker();
    const env = { DOCKER_HOST: engine.host };
    await execa(process.execPath, [join(root, 'scripts/images.mjs'), 'mariadb', 'redis', 'nginx', 'node'], { env });
  });
  afterAll(() => engine?.[Symbol.asyncDispose]());

  it('a fault is found in containers to which this machine has no route', async () => {
    const env = { DOCKER_HOST: engine.host };
    // Testcontainers reads DOCKER_HOST once in each process.
    const { stdout } = await execa(process.execPath, ['--input-type=module', '--eval', DESCRIBE_LAB], { cwd: root, env });
    expect(stdout.split('\n')).toEqual([
      'docker, direct: false, mounts: 0',
      expect.stringMatching(/^Failed to inject node-disk-full: it needs a mounted home folder/),
      'aisbf-2 does not use the shared database',
    ]);
  });

  it('a drill runs there', async ({ onTestFinished }) => {
    const out = await mkdtemp(join(tmpdir(), 'drill-'));
    onTestFinished(() => rm(out, { recursive: true, force: true }));
    const words = ['drill', '--config', 'aisbf', '--only', 'provider', '--out', out, '--json'];
    const options = { cwd: join(root, 'examples/pull-request'), env: { DOCKER_HOST: engine.host } };
    const report: DrillReport = JSON.parse((await execa(process.execPath, [join(root, 'bin/aisbf-check.js'), ...words], options)).stdout);
    const cells = report.rows[0]?.cells ?? [];
    expect(report.lab.engine).toBe('docker');
    expect(cells[0]).toMatchObject({ outage: 'alpha down', servedBy: ['beta/chat'] });
    expect(cells.filter(({ status }) => status !== 'pass')).toEqual([]);
  });

  it('the compose file of a reproduction runs the whole lab in one container', async () => {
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
      const faults = ['node-auth-off:aisbf-2'];
      const trial = { faults, causes: faults, replays: false, outcome: 'reproduced', likeness } as const;
      await writeReproduction(folder, { shape, trial, findings: [aFinding()], engine: 'native', nodeKind: 'fake' });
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
