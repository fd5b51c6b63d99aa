import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { SMALL_LAB } from '../../../tools/invent/small-lab.js';
import { installTarball, type Project } from '../../package/new-user/support/project.js';
import { withFault } from '../../support/with-fault.js';

const FAULT = 'node-lacks-rotation:aisbf-2';
const RECORD = 'night.ndjson';
const PERMISSIONS = ['--allow', 'spends,mutates'];

const compose = z.object({
  services: z.object({
    lab: z.object({ command: z.tuple([z.literal('sh'), z.literal('-c'), z.string()]), volumes: z.tuple([z.string()]) }),
  }),
});

/** Runs the container's command from compose.yaml on this machine. The lab is ready when it names its cluster file. */
async function expectContainerCommand(folder: string): Promise<void> {
  const { services } = compose.parse(parse(await readFile(join(folder, 'compose.yaml'), 'utf8')));
  const { command, volumes } = services.lab;
  const [shell, ...args] = command;
  const project = join(folder, volumes[0].replace(/:\/project:ro$/, ''));
  const started = execa(shell, args, { cwd: project, reject: false, forceKillAfterDelay: false });
  // The loop has no `break`, because execa would then wait for the process to end.
  for await (const line of started.iterable({ from: 'stderr' })) if (line.includes('cluster file')) started.kill('SIGTERM');
  expect((await started).stderr).toContain('cluster file');
}

/** These tests use the installed packages to turn the record of a fault into a test, and to prove that the fault is fixed. */
describe('a recorded failure', () => {
  let project: Project | undefined;
  let lab: Lab | undefined;
  let folder: string;

  const installed = (): Project => project ?? expect.fail('nothing is installed');
  const run = (...words: readonly string[]) => installed().run(folder, words, { ...lab?.env, HOME: folder });

  beforeAll(async () => {
    project = await installTarball();
    lab = await startLab(SMALL_LAB);
    folder = await project.folder('recorded', { 'aisbf-check.yaml': lab.clusterFile });
    await withFault(lab, FAULT, async () => {
      expect((await run('diagnose', ...PERMISSIONS, '--record', RECORD)).exitCode).toBe(1);
      const { exitCode, stdout } = await run('replay', RECORD);
      expect({ exitCode, stdout }).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('STILL FAILS') });
    });
  });
  afterAll(async () => {
    await lab?.stop();
    await project?.[Symbol.asyncDispose]();
  });

  it('replay exits 0 once it is fixed', async () => {
    const { exitCode, stdout } = await run('replay', RECORD, ...PERMISSIONS);
    expect({ exitCode, stdout }).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/^FIXED /) });
    expect(stdout).not.toMatch(/^(STILL|DIFFERENT|CANNOT)/m);
  });

  it('reproduce finds the same fault in an exported record, and writes a test that passes while the fault exists', async () => {
    const exported = await run('export', RECORD, '--out', 'ticket.ndjson');
    expect(exported).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/^ticket\.ndjson\n?$/) });
    const { exitCode, stdout, stderr } = await run('reproduce', 'ticket.ndjson', '--out', 'repro');
    expect({ exitCode, stderr }).toMatchObject({ exitCode: 0 });
    expect(stdout).toContain(`REPRODUCED with the fault ${FAULT}`);
    const test = () => installed().tool('vitest', folder, ['run', 'repro/repro.test.ts'], { HOME: folder });
    expect((await test()).exitCode).toBe(0);
    await expectContainerCommand(join(folder, 'repro'));
    const file = join(folder, 'repro', 'lab.json');
    await writeFile(file, JSON.stringify({ ...JSON.parse(await readFile(file, 'utf8')), faults: [] }));
    expect((await test()).exitCode).toBe(1);
  });
});
