import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { inThisProcess } from '../../cli/command-line.js';
import { startStoppableNode, startTinyNode, TINY_TOKEN, tinyClusterFile } from '../../cli/tiny-node.js';
import { aProject, pluginConfig } from '../vitest/project.js';

const SPEC = '- { name: root, request: GET / }\n';

test('the page of two nights has the grid of specs below the findings, each change once, and no run of Vitest', async () => {
  await using first = await startTinyNode();
  await using second = await startStoppableNode();
  const env = { TINY_TOKEN };
  const project = await aProject(
    {
      'aisbf-check.yaml': `${tinyClusterFile([first, second])}specs: [a.yaml]`,
      'a.yaml': SPEC,
      'vitest.config.mjs': pluginConfig("{ checks: 'all' }"),
    },
    env,
  );
  const night = async () => (await inThisProcess(['nightly'], project.folder, env)).exitCode;
  expect(await night()).toBe(0);
  await project.write('a.yaml', `${SPEC}- { name: draft, request: GET /, expect: { status: 201 } }`);
  expect((await project.vitest('run')).exitCode).toBe(1);
  await project.write('a.yaml', SPEC);
  await second.stop();
  expect(await night()).toBe(1);

  expect(readdirSync(join(project.folder, 'reports')).filter((name) => name.endsWith('.ndjson'))).toHaveLength(3);
  const page = await project.read('reports/report.html');
  expect(page).toContain('Last 30 days: 2 runs');
  expect(page).not.toContain('draft');
  expect(page).toMatch(
    /<\/article><h2>Specs[^<]*<\/h2><div[^>]*><table.*?>n1<.*?>n2 <small class="fail">suspect<.*?>root<.*?<\/th><td class="pass">✓<\/td><td class="fail">/,
  );
  expect(page.match(/n2 stopped responding/g)).toHaveLength(1);
  expect(page).toMatch(/between \d{4}-\d\d-\d\d [^<]* UTC<\/p><p>n2 stopped responding/);
});
