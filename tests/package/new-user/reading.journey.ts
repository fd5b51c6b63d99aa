// biome-ignore-all lint/suspicious/noTemplateCurlyInString: cluster files use this syntax for variables
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { documentSchema } from '../../../packages/aisbf-check/src/report/document-schema.js';
import { withFault } from '../../support/with-fault.js';
import type { GetWorld } from './support/world.js';

/** Tests the output that a user reads before the first run and after a run. */
export function reading(get: GetWorld): void {
  describe('reading the output', () => {
    let folder: string;
    let env: Readonly<Record<string, string>>;
    beforeAll(async () => {
      const { project, lab } = get();
      env = { TOKEN: lab.env['AISBF_TOKEN_ADMIN'] ?? '' };
      folder = await project.folder('reading', {
        'aisbf-check.yaml': [
          'nodes:',
          ...lab.nodes.map(({ spec, url }) => `  - { id: ${spec.id}, url: ${url} }`),
          'identities: [{ username: admin, role: admin, token: "${TOKEN}" }]',
        ].join('\n'),
      });
    });

    const run = (words: readonly string[]) => get().project.run(folder, words, env);

    it('explain finds a symptom by its description, and the page of a finding by its id', async () => {
      const symptom = await run(['explain', 'every other request fails']);
      expect(symptom.exitCode).toBe(0);
      expect(symptom.stdout).toContain('Findings to think of first');
      expect(symptom.stdout).toContain('node-unreachable');
      const page = await run(['explain', 'node-unreachable']);
      expect(page).toMatchObject({ exitCode: 0, stderr: '' });
      expect(page.stdout).toContain('node-unreachable');
    });

    it('doctor: exit 0 on a healthy cluster, exit 1 with the name of the node that is down', async () => {
      const healthy = await run(['doctor']);
      expect({ exitCode: healthy.exitCode, stdout: healthy.stdout }).toMatchObject({ exitCode: 0 });
      const faulty = await withFault(get().lab, 'node-down:aisbf-1', () => run(['doctor']));
      expect(faulty.exitCode).toBe(1);
      expect(faulty.stdout).toContain('aisbf-1');
    });

    it('judge reports the same findings as the run, and flags a truncated record first', async () => {
      const first = await withFault(get().lab, 'node-down:aisbf-1', () => run(['diagnose', '--json', '--record', 'run.ndjson']));
      const again = await run(['judge', 'run.ndjson', '--json']);
      const findings = (stdout: string) => documentSchema.parse(JSON.parse(stdout)).findings;
      expect(findings(first.stdout)).toHaveLength(1);
      expect(findings(again.stdout)).toEqual(findings(first.stdout));
      expect([first.exitCode, again.exitCode]).toEqual([1, 1]);
      const record = await readFile(join(folder, 'run.ndjson'), 'utf8');
      expect(record).not.toContain(env['TOKEN']);
      await writeFile(join(folder, 'cut.ndjson'), record.slice(0, record.length / 2));
      const cut = await run(['judge', 'cut.ndjson']);
      expect(cut.stdout).toMatch(/^TRUNCATED {2}The run record has no end/);
    });

    it('-o short: cause, evidence and first check in at most 12 lines, without a secret', async () => {
      const { exitCode, stdout } = await withFault(get().lab, 'node-down:aisbf-1', () => run(['diagnose', '-o', 'short']));
      expect(exitCode).toBe(1);
      expect(stdout.split('\n').length).toBeLessThanOrEqual(12);
      expect(stdout).toMatch(/aisbf-1[\s\S]*evidence[\s\S]*first check/i);
      expect(stdout).not.toContain(env['TOKEN']);
    });
  });
}
