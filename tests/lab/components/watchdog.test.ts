import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { describe, expect, onTestFinished, test } from 'vitest';
import { startChild } from '../../../packages/lab/src/processes/child.js';
import { identifyProcess, isAlive, pidNamespace } from '../../../packages/lab/src/processes/process-identity.js';
import { cleanUpAbandonedLabs, startLabWatchdog } from '../../../packages/lab/src/processes/watchdog.js';
import { ownLab, processesOf } from './support/own-lab.js';

const onLinux = process.platform === 'linux';
const pollOptions = { timeout: 30_000 };

function sleeper() {
  const child = spawn('sleep', ['1000'], { detached: true, stdio: 'ignore' });
  onTestFinished(() => void child.kill('SIGKILL'));
  return child.pid ?? Number.NaN;
}

describe.runIf(onLinux)('no lab process outlives its owner', () => {
  test('when the owner is killed', async () => {
    const { owner, dir } = await ownLab('stay');
    const commands = processesOf(dir).map(({ command }) => command);
    for (const part of ['mariadbd', 'redis-server', 'watchdog-main.js']) expect(commands.join('\n')).toContain(part);
    owner.kill('SIGKILL');
    await expect.poll(() => processesOf(dir), pollOptions).toEqual([]);
    await expect.poll(() => existsSync(dir), pollOptions).toBe(false);
  });

  test('when the watchdog is killed too: the next lab cleans up, and leaves running labs alone', async () => {
    const neighbour = await ownLab('stay');
    const { owner, dir } = await ownLab('stay');
    const watchdogProcess = processesOf(dir).find(({ command }) => command.includes('watchdog-main.js'));
    process.kill(watchdogProcess?.pid ?? Number.NaN, 'SIGKILL');
    owner.kill('SIGKILL');
    await once(owner, 'exit');
    const watchdog = await startLabWatchdog();
    onTestFinished(() => watchdog.release());
    expect(processesOf(dir)).toEqual([]);
    expect(existsSync(dir)).toBe(false);
    expect(existsSync(neighbour.dir)).toBe(true);
    expect(processesOf(neighbour.dir)).toHaveLength(3);
  });

  test('when the owner exits normally, which the watchdog does not delay', async () => {
    const { owner, dir } = await ownLab('leave');
    if (owner.exitCode === null) await once(owner, 'exit');
    expect(owner.exitCode).toBe(0);
    await expect.poll(() => existsSync(dir), pollOptions).toBe(false);
  });

  test('including grandchildren that left the process group', async () => {
    const watchdog = await startLabWatchdog();
    const child = await startChild({
      name: 'parent',
      command: 'sh',
      args: ['-c', 'setsid sleep 1000 & exec sleep 1000'],
      env: { PATH: process.env['PATH'] },
      watchdog,
      ready: async () => processesOf(watchdog.dir).filter(({ command }) => command.startsWith('sleep')).length === 2,
      readyTimeoutMs: 10_000,
    });
    await watchdog.release();
    expect(processesOf(watchdog.dir)).toEqual([]);
    expect(await child.exited).toBeNull();
  });
});

test('release kills adopted processes and can be called twice', async () => {
  const watchdog = await startLabWatchdog();
  expect(watchdog.dir.length).toBeLessThan(60);
  const pid = sleeper();
  const identity = identifyProcess(pid);
  watchdog.adopt(pid);
  let releaseCount = 0;
  watchdog.onRelease(() => {
    releaseCount += 1;
  });
  await watchdog.release();
  await watchdog.release();
  expect(identity !== undefined && isAlive(identity)).toBe(false);
  expect(existsSync(watchdog.dir)).toBe(false);
  expect(releaseCount).toBe(1);
});

test('a process with a reused pid is not killed', async () => {
  const gone = spawn('true');
  await once(gone, 'exit');
  const dir = join(tmpdir(), `aisbf-lab-${pidNamespace()}-${gone.pid}-1-abcdef`);
  const draft = mkdtempSync(join(tmpdir(), 'aisbf-draft-'));
  onTestFinished(() => rm(dir, { recursive: true, force: true }));
  const unrelatedPid = sleeper();
  writeFileSync(join(draft, 'adopted'), `${unrelatedPid} 1\n`);
  renameSync(draft, dir);
  await cleanUpAbandonedLabs();
  expect(existsSync(dir)).toBe(false);
  expect(identifyProcess(unrelatedPid)).toBeDefined();
});

test.runIf(onLinux)('a zombie does not count as alive', async () => {
  // A shell reaps its children, so the child is killed only after the shell has become `sleep`, which does not.
  const parent = spawn('sh', ['-c', 'sleep 1000 >/dev/null & echo $!; exec sleep 1000'], { stdio: ['ignore', 'pipe', 'ignore'] });
  onTestFinished(() => void parent.kill('SIGKILL'));
  const [line] = await once(createInterface(parent.stdout), 'line');
  await expect.poll(() => readFileSync(`/proc/${parent.pid}/comm`, 'utf8'), pollOptions).toBe('sleep\n');
  process.kill(Number(line), 'SIGKILL');
  await expect.poll(() => identifyProcess(Number(line)), pollOptions).toBeUndefined();
  expect(existsSync(`/proc/${line}/stat`)).toBe(true);
});
