// biome-ignore-all lint/suspicious/noTemplateCurlyInString: cluster files use this syntax for variables
import { beforeAll, describe, expect, it } from 'vitest';
import { withFault } from '../../support/with-fault.js';
import type { GetWorld } from './support/world.js';

/** Tests the output that a user reads before the first run. */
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
  });
}
