// Systems without /proc identify a process with ps. No test fakes the platform, because it would take the labs of other tests for dead.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { execa } from 'execa';
import { afterEach, expect, test, vi } from 'vitest';
import { pidNamespace, startTimeFromPs } from '../../../packages/lab/src/processes/process-identity.js';

afterEach(() => void vi.unstubAllEnvs());

async function startTimesIn(timeZone: string) {
  vi.stubEnv('TZ', timeZone);
  vi.stubEnv('LC_ALL', 'en_GB.UTF-8');
  const { stdout } = await execa('ps', ['-o', 'lstart=', '-p', String(process.pid)]);
  return { ofPlainPs: stdout, ours: startTimeFromPs(process.pid) };
}

test('the start time of a process is the same in two time zones', async () => {
  // These forms need no database of time zones.
  const [west, east] = [await startTimesIn('EST5'), await startTimesIn('JST-9')];
  expect(west.ofPlainPs).not.toBe(east.ofPlainPs);
  expect(west.ours).toBe(east.ours);
  expect(west.ours).toMatch(/^[A-Z][a-z]{2}\.[A-Z][a-z]{2}(\.\d+){5}$/);
});

test('a process that has exited has no start time', async () => {
  const gone = spawn('true');
  await once(gone, 'exit');
  expect(startTimeFromPs(gone.pid ?? Number.NaN)).toBeUndefined();
});

test('without ps, a living process is not taken for dead', () => {
  vi.stubEnv('PATH', '/nowhere');
  expect(() => startTimeFromPs(process.pid)).toThrow(`Failed to look up process ${process.pid}`);
});

test('on macOS, labs do not share a namespace with those of 0.1.5, whose start times are local', () => {
  expect(pidNamespace('darwin')).toMatch(/^[a-z]+$/);
});
