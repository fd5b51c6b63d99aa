import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, expect } from 'vitest';
import { stringify } from 'yaml';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { aWorkspace } from '../cli/command-line.js';
import { inWorkspace } from './in-workspace.js';

const chatSpec = (name: string, rotation: string, expected: object) => ({
  name,
  as: 'admin',
  chat: { model: `rotation:${rotation}`, prompt: `Is it true that ${name}?` },
  expect: expected,
});

const SPECS = [
  chatSpec('support answers', 'support-private-rotation', { servedBy: ['alpha', 'beta'] }),
  chatSpec('data stays with us', 'chat-quick', { servedBy: ['alpha', 'gamma'] }),
  chatSpec('alpha greets', 'chat-quick', { content: { contains: 'alpha' } }),
  chatSpec('it knows Paris', 'coding-quick', { content: { contains: 'Paris' } }),
];

/** Starts a lab, and a project with specs for it, which last until the tests of the file have ended. */
export async function aProjectWithSpecs() {
  const [lab, workspace] = await Promise.all([startLab({ nodes: 3, engine: 'native' }), aWorkspace(inWorkspace)]);
  await workspace.write('aisbf-check.yaml', lab.clusterFile + stringify({ specs: SPECS }));
  afterAll(() => Promise.all([lab.stop(), workspace[Symbol.asyncDispose]()]));

  async function recordFailure(...specs: readonly string[]): Promise<void> {
    const words = specs.flatMap((name) => ['--spec', name]);
    const { exitCode, stdout, stderr } = await workspace.runWith(lab.env, 'gate', ...words, '--record', 'run.ndjson');
    expect(exitCode, stdout + stderr).toBe(1);
  }

  async function reproduce(...words: readonly string[]) {
    await rm(join(workspace.folder, 'repro'), { recursive: true, force: true });
    return workspace.run('reproduce', 'run.ndjson', '--out', 'repro', ...words);
  }

  return { lab, workspace, recordFailure, reproduce };
}
