import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { inTerminal } from '../../cli/terminal.js';
import { withFault } from '../../support/with-fault.js';
import type { GetWorld } from './support/world.js';

const ENTER = '\r';

/** The dialog of `init` in a terminal, from addresses alone to the first right finding. */
export function dialog(get: GetWorld): void {
  describe('init in a terminal', () => {
    it('proposes what the nodes say, writes a file, and diagnose names the sick node with it', async () => {
      const { lab, project } = get();
      const folder = await project.folder('dialog');
      const token = lab.env['AISBF_TOKEN_ADMIN'] ?? '';
      const env = { AISBF_CHECK_USER_TOKEN: token };
      const terminal = inTerminal(folder, env, ['init'], 'results', [project.command]);
      const response = async (request: string, keys = ''): Promise<void> => {
        await terminal.until(request);
        terminal.press(`${keys}${ENTER}`);
      };
      await response('Addresses of the nodes', lab.nodes.map(({ url }) => url).join(' '));
      await terminal.until('AISBF node');
      await response('Address of the load balancer', lab.balancer.url);
      await response('Response header of the balancer');
      await response('Ids of the nodes');
      await response('Name of the cluster');
      await response('with a global token');
      await response('Name of a user', 'admin');
      await response('with a token of admin');
      await response('Is admin a dedicated test user');
      await terminal.until('accepted by 3 of 3 nodes');
      await response("Read admin's own routes");
      await response('MySQL URL');
      await response('Redis URL');
      await response('Routes that your apps call');
      await terminal.until('Wrote aisbf-check.yaml');
      expect(await terminal.ended).toBe(0);
      expect(terminal.shown()).not.toContain(token);
      expect(await readFile(join(folder, 'aisbf-check.yaml'), 'utf8')).not.toContain(token);
      const { exitCode, stdout } = await withFault(lab, 'node-on-sqlite:aisbf-3', () =>
        project.run(folder, ['diagnose', '-o', 'short'], env),
      );
      expect({ exitCode, first: stdout.split('\n')[0] }).toEqual({ exitCode: 1, first: expect.stringContaining('aisbf-3') });
    });
  });
}
