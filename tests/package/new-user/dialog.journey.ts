import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { inTerminal } from '../../cli/terminal.js';
import { withFault } from '../../support/with-fault.js';
import type { GetWorld } from './support/world.js';

const ENTER = '\r';

/** Tests the interactive `init` dialog, from the node addresses to the first correct finding. */
export function dialog(get: GetWorld): void {
  describe('init in a terminal', () => {
    it('suggests values read from the nodes, and writes a file with which diagnose finds the faulty node', async () => {
      const { lab, project } = get();
      const folder = await project.folder('dialog');
      const token = lab.env['AISBF_TOKEN_ADMIN'] ?? '';
      const env = { AISBF_CHECK_USER_TOKEN: token };
      const terminal = inTerminal(folder, env, ['init'], 'results', [project.command]);
      const replyTo = async (prompt: string, keys = ''): Promise<void> => {
        await terminal.until(prompt);
        terminal.press(`${keys}${ENTER}`);
      };
      await replyTo('Addresses of the nodes', lab.nodes.map(({ url }) => url).join(' '));
      await terminal.until('AISBF node');
      await replyTo('Address of the load balancer', lab.balancer.url);
      await replyTo('Response header of the balancer');
      await replyTo('Node ids');
      await replyTo('Name of the cluster');
      await replyTo('with a global token');
      await terminal.until('Continue without a global token?');
      terminal.press('y');
      await replyTo('Name of a user', 'admin');
      await replyTo('with a token of admin');
      await replyTo('Is admin a dedicated test user');
      await terminal.until('accepted by 3 of 3 nodes');
      await replyTo("Read admin's own routes");
      await replyTo('MySQL URL');
      await replyTo('Redis URL');
      await replyTo('Routes that your apps call');
      await replyTo('Chats a minute');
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
