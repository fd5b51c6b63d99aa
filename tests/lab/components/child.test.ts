import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { findBinary } from '../../../packages/lab/src/components/stores/find-binary.js';
import { type ChildOptions, type LabChildProcess, startChild } from '../../../packages/lab/src/processes/child.js';
import { labScript } from '../../../packages/lab/src/processes/package-files.js';
import { type LabWatchdog, startLabWatchdog } from '../../../packages/lab/src/processes/watchdog.js';
import { processesOf } from './support/own-lab.js';

let watchdog: LabWatchdog;

beforeAll(async () => {
  watchdog = await startLabWatchdog();
});
afterAll(() => watchdog.release());

function shell(name: string, script: string, more: Partial<ChildOptions> = {}): Promise<LabChildProcess> {
  return startChild({
    name,
    command: 'sh',
    args: ['-c', script],
    env: { PATH: process.env['PATH'], MARK: join(watchdog.dir, `${name}.ready`) },
    watchdog,
    ready: async () => existsSync(join(watchdog.dir, `${name}.ready`)),
    readyTimeoutMs: 20_000,
    ...more,
  });
}

const stateOf = (pid: number) => /\) (\w)/.exec(readFileSync(`/proc/${pid}/stat`, 'utf8'))?.[1];

describe('starting', () => {
  test('waits until the process is ready, and captures its output', async () => {
    const child = await shell('good', 'echo one; echo two >&2; touch $MARK; exec sleep 1000');
    expect(child.alive()).toBe(true);
    expect(child.logTail()).toBe('one\ntwo');
    expect(child.logTail(1)).toBe('two');
    await child.stop();
    expect(child.alive()).toBe(false);
    expect(await child.exited).toBeNull();
  });

  test('reports the exit code and last output of a process that exits early', async () => {
    await expect(shell('bad', 'echo no disk left; exit 3')).rejects.toThrow(/^Failed to start bad: it ended with code 3\..*no disk left$/s);
  });

  test('kills a process that never becomes ready', async () => {
    const starting = shell('late', 'echo thinking; exec sleep 1000', { ready: async () => false, readyTimeoutMs: 300 });
    await expect(starting).rejects.toThrow(/^Failed to start late: it was not ready within 300 ms\..*thinking$/s);
    expect(processesOf(join(watchdog.dir, 'late.ready'))).toEqual([]);
  });

  test('times out if the readiness check hangs or throws', async () => {
    const never = shell('mute', 'exec sleep 1000', { ready: () => new Promise(() => undefined), readyTimeoutMs: 300 });
    await expect(never).rejects.toThrow(/not ready within 300 ms/);
    const throwing = shell('throwing', 'exec sleep 1000', { ready: () => Promise.reject(new Error('refused')), readyTimeoutMs: 300 });
    await expect(throwing).rejects.toThrow(/not ready within 300 ms/);
  });

  test('names a program that is not installed', async () => {
    await expect(shell('none', '', { command: 'no-such-program' })).rejects.toThrow(
      'Failed to start none: no-such-program cannot be run. Please check that it is installed.',
    );
  });
});

describe('stopping', () => {
  test('sends SIGTERM first', async () => {
    const child = await shell('polite', 'trap "echo bye; exit 7" TERM; touch $MARK; while :; do sleep 0.05; done');
    await child.stop();
    expect(await child.exited).toBe(7);
    expect(child.logTail()).toContain('bye');
  });

  test('kills a process that ignores SIGTERM, and its children', async () => {
    const child = await shell('deaf', 'trap "" TERM; sleep 1000 & touch $MARK; wait');
    await child.stop();
    expect(await child.exited).toBeNull();
    await expect.poll(() => processesOf(join(watchdog.dir, 'deaf.ready'))).toEqual([]);
  });

  test('allows repeated calls to stop and kill', async () => {
    const child = await shell('twice', 'touch $MARK; exec sleep 1000');
    await child.kill();
    await child.stop();
    await child.kill();
    expect(() => child.freeze()).toThrow('Failed to freeze twice: it has ended.');
  });

  test.runIf(process.platform === 'linux')('freezes and thaws a process, and stops it while it is frozen', async () => {
    const child = await shell('cold', 'touch $MARK; exec sleep 1000');
    child.freeze();
    await expect.poll(() => stateOf(child.pid)).toBe('T');
    child.thaw();
    await expect.poll(() => stateOf(child.pid)).toBe('S');
    child.freeze();
    await child.stop();
    expect(child.alive()).toBe(false);
  });
});

test('reports a script that has not been built', () => {
  expect(() => labScript('none.js')).toThrow(/Please run npm run build\.$/);
  expect(existsSync(labScript('process/watchdog-main.js'))).toBe(true);
});

test('programs are found in PATH', () => {
  expect(findBinary('sh')).toMatch(/\/sh$/);
  expect(findBinary('no-such-program')).toBeUndefined();
});
