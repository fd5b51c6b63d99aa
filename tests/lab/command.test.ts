import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import { inThisProcess } from '../cli/command-line.js';

const BIN = join(import.meta.dirname, '../../packages/aisbf-check/bin/aisbf-check.js');

type Variables = Readonly<Record<string, string>>;

function startWith(variables: Variables, ...args: readonly string[]): ChildProcess {
  const env = { ...process.env, ...variables };
  return spawn(process.execPath, [BIN, 'lab', '--engine', 'native', ...args], { stdio: ['ignore', 'pipe', 'pipe'], cwd: tmpdir(), env });
}

const start = (...args: readonly string[]): ChildProcess => startWith({}, ...args);

async function runWith(variables: Variables, ...args: readonly string[]): Promise<{ code: unknown; stdout: string; stderr: string }> {
  const child = startWith(variables, ...args);
  const ended = once(child, 'exit');
  const [stdout, stderr] = await Promise.all([child.stdout, child.stderr].map((stream) => (stream === null ? '' : text(stream))));
  const [code] = await ended;
  return { code, stdout: stdout ?? '', stderr: stderr ?? '' };
}

const run = (...args: readonly string[]) => runWith({}, ...args);

const node = (script: string): readonly string[] => ['--', process.execPath, '-e', script];

/** Resolves with the stderr so far as soon as it matches the pattern. */
function waitForStderr(child: ChildProcess, pattern: RegExp): Promise<string> {
  return new Promise((resolve, reject) => {
    let all = '';
    child.stderr?.on('data', (chunk: Buffer) => {
      all += chunk.toString();
      if (pattern.test(all)) resolve(all);
    });
    child.once('exit', () => reject(new Error(`Failed to wait for ${pattern}: it ended, saying ${all}. Please look there.`)));
  });
}

describe('aisbf-check lab -- COMMAND', () => {
  it("passes on stdout and exit code, runs in the caller's folder with all variables set, and honours --write-cluster", async () => {
    const folder = await mkdtemp(join(tmpdir(), 'lab-command-'));
    const file = join(folder, 'cluster.yaml');
    const script = `
      const fs = require('node:fs');
      const file = fs.readFileSync(process.env.AISBF_CHECK_CLUSTER, 'utf8');
      const names = [...file.matchAll(/\\$\\{(\\w+)\\}/g)].map((match) => match[1]);
      console.log(JSON.stringify({ cwd: process.cwd(), missing: names.filter((name) => !process.env[name]), names: names.length }));
      process.exit(7);`;
    const { code, stdout } = await run('--nodes', '1', '--write-cluster', file, ...node(script));
    expect(code).toBe(7);
    expect(await readFile(file, 'utf8')).toContain('name: example');
    await rm(folder, { recursive: true });
    expect(JSON.parse(stdout)).toEqual({ cwd: tmpdir(), missing: [], names: expect.any(Number) });
    expect(JSON.parse(stdout).names).toBeGreaterThan(5);
  });

  it('forwards a signal to COMMAND and leaves nothing behind', async () => {
    const child = start(
      '--nodes',
      '1',
      ...node(
        // The script prints its line only after it has installed the signal handler.
        "process.on('SIGTERM', () => process.exit(9)); setInterval(() => {}, 1000); console.error('in', process.env.AISBF_CHECK_CLUSTER)",
      ),
    );
    const cluster = /^in (.*)$/m.exec(await waitForStderr(child, /^in .*$/m))?.[1] ?? '';
    expect(existsSync(cluster)).toBe(true);
    const ended = once(child, 'exit');
    child.kill('SIGTERM');
    expect((await ended)[0]).toBe(9);
    expect(existsSync(dirname(cluster))).toBe(false);
  });

  it("sets the variables that the playbook's commands use", async () => {
    const script =
      'for node in $NODES; do curl -sS "$node/health"; done; echo " $API_USER $REDIS_URL"; [ -n "$TOKEN" ] && [ -r "$MYSQL_LOGIN" ]';
    const { code, stdout } = await run('--nodes', '2', '--contract', 'playbook', '--', 'sh', '-c', script);
    expect(stdout).toMatch(/^\{"status":"ok"\}\{"status":"ok"\} admin redis:\/\//);
    expect(code).toBe(0);
  });

  it('runs an aisbf-check subcommand by its bare name', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'lab-command-'));
    const record = join(folder, 'run.ndjson');
    const { code, stdout } = await run('--nodes', '1', '--', 'diagnose', '--check', 'node-models', '-o', 'short', '--record', record);
    expect(existsSync(record)).toBe(true);
    await rm(folder, { recursive: true });
    expect(stdout).toMatch(/^PASS/);
    expect(code).toBe(0);
  });

  it('exits 127 if the command does not exist', async () => {
    expect(await run('--nodes', '1', '--', 'no-such-command-here')).toMatchObject({
      code: 127,
      stdout: '',
      stderr: expect.stringContaining('no such program'),
    });
  });
});

describe('aisbf-check lab without a command', () => {
  it('runs until Ctrl-C, with an environment file that only the owner can read and that is removed on exit', async () => {
    const child = start('--nodes', '2');
    const stderr = await waitForStderr(child, /Ctrl-C/);
    const env = /In another terminal: +\. (\S+)/.exec(stderr)?.[1] ?? '';
    expect((await stat(env)).mode & 0o777).toBe(0o600);
    expect(await readFile(env, 'utf8')).toMatch(/^export AISBF_CHECK_CLUSTER='/m);
    expect(stderr).toMatch(/aisbf-2\s+http:/);
    const ended = once(child, 'exit');
    child.kill('SIGINT');
    expect((await ended)[0]).toBe(0);
    expect(existsSync(env)).toBe(false);
  });

  it('leaves nothing behind when it is killed', async () => {
    const child = start('--nodes', '1');
    const env = /In another terminal: +\. (\S+)/.exec(await waitForStderr(child, /Ctrl-C/))?.[1] ?? '';
    child.kill('SIGKILL');
    await expect.poll(() => existsSync(dirname(env)), { timeout: 20_000 }).toBe(false);
  });
});

it('a lab avoids a TMPDIR with a space, which MariaDB cannot use', async ({ onTestFinished }) => {
  const folder = await mkdtemp('/tmp/a b');
  onTestFinished(() => rm(folder, { recursive: true }));
  const { code, stderr } = await runWith({ TMPDIR: folder }, '--nodes', '1', '--', 'true');
  expect(code, stderr).toBe(0);
});

describe('failures before COMMAND runs', () => {
  it.each([
    [['--fault', 'node-dwon'], /Did you mean node-down/],
    [['--fault', 'node-down:aisbf-9'], /aisbf-1, aisbf-2, aisbf-3/],
    [['--balancer', 'haproxy'], /in containers only.*--engine docker/],
    [['--fault', 'node-paused'], /only the docker engine/],
  ] as const)('%o is a usage error', async (args, message) => {
    const { code, stdout, stderr } = await run(...args, ...node("console.log('ran')"));
    expect({ code, stdout }).toEqual({ code: 64, stdout: '' });
    expect(stderr).toMatch(message);
  });

  // The parser rejects these before the command's own code runs, so they need no process.
  it.each([
    [['--falt', 'node-down'], /Did you mean --fault/],
    [['--nodes', 'many'], /whole number/],
    [['--contract', 'other'], /playbook/],
    [['--balancer', 'apache'], /nginx, haproxy/],
  ] as const)('%o is a usage error', async (args, message) => {
    const words = ['lab', '--engine', 'native', ...args, ...node("console.log('ran')")];
    const { exitCode, stdout, stderr } = await inThisProcess(words, tmpdir(), {});
    expect({ exitCode, stdout }).toEqual({ exitCode: 64, stdout: '' });
    expect(stderr).toMatch(message);
  });

  it("prints the error of the database's installer", async ({ onTestFinished }) => {
    const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-programs-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    // No data folder is cached for this version.
    await writeFile(join(folder, 'mariadbd'), '#!/bin/sh\necho "mariadbd Ver 0-broken"\n', { mode: 0o755 });
    await writeFile(join(folder, 'mariadb-install-db'), '#!/bin/sh\necho "No space left on device" >&2\nexit 1\n', { mode: 0o755 });
    const { code, stderr } = await runWith({ PATH: [folder, process.env['PATH']].join(delimiter) }, '--nodes', '1', '--', 'true');
    expect(code).toBe(70);
    expect(stderr).toMatch(/Failed to make a data folder .*No space left on device.*Please/s);
  });

  // This image name is invalid, so nothing is pulled and the local images make no difference.
  const noImage = { DOCKER_HOST: '', AISBF_CHECK_IMAGE_NODE: 'no name of an image' };

  it('exits 70 with the reason if the lab cannot start', async () => {
    const { code, stdout, stderr } = await runWith(noImage, '--engine', 'docker', ...node("console.log('ran')"));
    expect({ code, stdout }).toEqual({ code: 70, stdout: '' });
    expect(stderr).toMatch(
      /no engine can be used here\.\n {2}docker: (no container engine responds|the image no name of an image).*Please/s,
    );
  });
});
