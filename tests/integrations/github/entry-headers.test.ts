import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { aWorkspace } from '../../cli/command-line.js';
import { startTinyNode, tinyClusterFile } from '../../cli/tiny-node.js';

test.for([[[]], [['--summary', 'summary.md']]])(
  'with the options %j, a literal value of entry.headers reaches the terminal, but neither annotations nor the job summary',
  async ([options = []]) => {
    await using workspace = await aWorkspace();
    await using node = await startTinyNode({ pages: { '/stock': {} } });
    await using balancer = await startTinyNode();
    const entry = `entry: { url: "${balancer.url}", headers: { x-tenant: open-sesame } }`;
    await workspace.write('aisbf-check.yaml', `${tinyClusterFile([node])}${entry}\nspecs: [{ name: stock, request: GET /stock }]\n`);
    const env = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: 'summary.md' };
    const { stdout, stderr } = await workspace.runWith(env, 'diagnose', '--check', 'specs', '--all', ...options);
    const annotations = stderr.split('\n').filter((line) => line.startsWith('::'));
    expect(stdout).toContain('open-sesame');
    for (const text of [annotations.join(), await readFile(join(workspace.folder, 'summary.md'), 'utf8')]) {
      expect(text).toContain('x-tenant: [see entry.headers]');
      expect(text).not.toContain('open-sesame');
    }
  },
);
