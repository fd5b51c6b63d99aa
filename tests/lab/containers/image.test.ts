import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { z } from 'zod';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { connectDocker } from '../../../packages/lab/src/engines/docker/connect.js';
import { chooseImages } from '../../../packages/lab/src/engines/docker/images.js';
import { SMALL_LAB } from '../../../tools/invent/small-lab.js';
import { startTinyNode, TINY_TOKEN } from '../../cli/tiny-node.js';
import { certificateFor } from '../../support/certificates.js';
import { startForwardProxy } from '../../support/forward-proxy.js';
import { npmEnv } from '../../support/tarballs.js';
import { describeDocker } from './support/when-docker.js';

const IMAGE = `aisbf-check-test:${randomUUID()}`;
const root = fileURLToPath(new URL('../../..', import.meta.url));
/** The size that the image adds to its base, plus a margin. */
const MAX_BYTES = 100e6;
let folder: string;
let base: string;

/** Creates a world-writable folder to mount. The user who runs the tests can remove the reports in it. */
async function project(name: string, files: Readonly<Record<string, string>>): Promise<string> {
  const projectFolder = join(folder, name);
  await mkdir(join(projectFolder, 'reports'), { recursive: true });
  for (const path of [projectFolder, join(projectFolder, 'reports')]) await chmod(path, 0o777);
  for (const [file, text] of Object.entries(files)) await writeFile(join(projectFolder, file), text);
  return projectFolder;
}

/** Runs the image as docs/reference/deploy.md shows, but on the host network, where the test servers listen. */
async function runImage(projectFolder: string, env: Readonly<Record<string, string>>, ...args: readonly string[]) {
  const variables = Object.keys(env).flatMap((name) => ['--env', name]);
  const options = ['--rm', '--read-only', '--cap-drop', 'ALL', '--network', 'host', '--volume', `${projectFolder}:/work`, ...variables];
  return execa('docker', ['run', ...options, IMAGE, ...args], { env, reject: false });
}

describeDocker('the image of aisbf-check', () => {
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'aisbf-check-image-test-'));
    base = (await chooseImages(await connectDocker(), {})).node.image;
    const words = [join(root, 'scripts/image.mjs'), '--tag', IMAGE, '--base', base];
    await execa(process.execPath, words, { env: npmEnv() });
  });
  afterAll(async () => {
    await execa('docker', ['image', 'rm', '--force', IMAGE], { reject: false });
    await rm(folder, { recursive: true, force: true });
  });

  it('is small, and has a shell and the command in it, as GitLab CI needs', async () => {
    const { stdout: sizes } = await execa('docker', ['image', 'inspect', '--format', '{{.Size}}', IMAGE, base]);
    const [imageBytes = Number.NaN, baseBytes = Number.NaN] = sizes.split('\n').map(Number);
    expect(imageBytes - baseBytes).toBeLessThan(MAX_BYTES);
    const words = ['run', '--rm', '--read-only', '--entrypoint', 'sh', IMAGE, '-c', 'id -u; aisbf-check --version'];
    const { stdout } = await execa('docker', words);
    expect(stdout).toMatch(/^1000\n\d+\.\d+\.\d+$/);
  });

  it('can write to its working folder if nothing is mounted there', async () => {
    const { stdout } = await execa('docker', ['run', '--rm', '--entrypoint', 'sh', IMAGE, '-c', ': > junit.xml && echo "$PWD"/*']);
    expect(stdout).toBe('/work/junit.xml');
  });

  it('gates a lab with a read-only file system, and writes the record and JUnit report to the mounted folder', async () => {
    await using lab = await startLab({ ...SMALL_LAB, nodes: 2, faults: ['node-down:aisbf-2'] });
    const projectFolder = await project('gate', { 'aisbf-check.yaml': lab.clusterFile });
    const { exitCode, stdout, stderr } = await runImage(projectFolder, lab.env, 'gate', '--quick', '--record', 'reports/run.ndjson');
    expect({ exitCode, stderr }).toMatchObject({ exitCode: 1, stderr: expect.stringMatching(/\d+ tests, JUnit report/) });
    expect(stdout).toMatch(/^(ERROR|CRITICAL) +aisbf-2/);
    expect(await readFile(join(projectFolder, 'reports/junit.xml'), 'utf8')).toContain('aisbf-2');
    const judged = await runImage(projectFolder, {}, 'judge', 'reports/run.ndjson');
    expect(judged.stdout.split('\n')[0]).toBe(stdout.split('\n')[0]);
  });

  it('runs nightly', async () => {
    await using node = await startTinyNode();
    const projectFolder = await project('nightly', { 'aisbf-check.yaml': `nodes: ["${node.url}"]\n` });
    const { exitCode, stderr } = await runImage(projectFolder, {}, 'nightly');
    expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: expect.not.stringContaining('Failed') });
    expect(await readFile(join(projectFolder, 'reports/report.html'), 'utf8')).toContain('Last 30 days: 1 run');
  });

  it('reaches a node with a certificate from a private CA through a proxy', async () => {
    const host = 'node-1.example.test';
    const { cert, key } = certificateFor(host, 0);
    await using node = await startTinyNode();
    const tls = createServer({ cert, key }, (client) => {
      const target = connect(Number(new URL(node.url).port), '127.0.0.1');
      client.on('error', () => target.destroy());
      target.on('error', () => client.destroy());
      client.pipe(target).pipe(client);
    }).listen(0, '127.0.0.1');
    await once(tls, 'listening');
    const { port } = z.object({ port: z.number() }).parse(tls.address());
    await using proxy = await startForwardProxy({ hosts: { [`${host}:443`]: port } });
    const file = `nodes: ["https://${host}"]\nidentities: [{ id: ops, kind: global, token: "\${TINY_TOKEN}" }]\n`;
    const projectFolder = await project('private', { 'aisbf-check.yaml': file, 'ca.pem': cert });
    const env = { TINY_TOKEN, HTTPS_PROXY: proxy.url, NODE_EXTRA_CA_CERTS: '/work/ca.pem' };
    const words = ['diagnose', '--proxy', 'env', '--check', 'node-health', '--record', 'reports/run.ndjson'];
    const trusted = await runImage(projectFolder, env, ...words);
    expect({ ...trusted, stdout: trusted.stdout.split('\n')[0] }).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/^PASS/) });
    expect(proxy.requests).toContain(`CONNECT ${host}:443`);
    const { NODE_EXTRA_CA_CERTS: _, ...without } = env;
    expect(await runImage(projectFolder, without, ...words)).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining('no response (tls: '),
    });
    tls.close();
  });
});
