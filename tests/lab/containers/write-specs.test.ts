import { expect, it } from 'vitest';
import { aProject, labWords, PYTHON_APPLICATION, writtenFiles } from '../write-specs/project.js';
import { describeDocker } from './support/when-docker.js';

describeDocker('lab --write-specs in containers', () => {
  it('notes the chats at the balancer and at a node', async () => {
    await using project = await aProject();
    const { exitCode, stderr } = await project.run(...labWords('docker'), '--', ...PYTHON_APPLICATION);
    expect(stderr).toContain('Wrote 2 specs');
    expect(exitCode).toBe(0);
    const text = Object.values(await writtenFiles(project)).join('\n');
    expect(text).toContain('/api/rotations/chat/completions');
    expect(text).not.toMatch(/\d+\.\d+\.\d+\.\d+|forwarded/);
  });
});
