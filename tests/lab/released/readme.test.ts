import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { startLab } from '../../../packages/lab/src/start-lab.js';
import { aProject } from '../../integrations/vitest/project.js';
import { oneAtATime } from './machine-lock.js';

const readme = await readFile(join(import.meta.dirname, '../../../README.md'), 'utf8');

/** Returns the lines of README's code block that follow this text. */
const shownAfter = (start: string): string =>
  readme.split(`${start}\n`)[1]?.split('\n```')[0] ?? expect.unreachable(`README lacks ${start}`);

oneAtATime();

test("README's first screen: the spec is sent, passes, and fails on a broken node", async () => {
  const script = [{ when: { contains: 'order 4711' }, toolCall: { name: 'get_order' } }];
  await using lab = await startLab({ engine: 'native', nodeKind: 'real', script });
  const urls = lab.nodes.map(({ url }) => url);
  const env = { ADMIN_TOKEN: lab.token('admin') };
  const project = await aProject({ 'specs/support-bot.yaml': shownAfter('# specs/support-bot.yaml') }, env);

  const init = ['init', '--suite', '--from', ...urls, '--user', 'admin', '--user-token-env', 'ADMIN_TOKEN'];
  await execa(process.execPath, ['node_modules/aisbf-check/bin/aisbf-check.js', ...init], { cwd: project.folder, env });
  const shownCluster = shownAfter('# aisbf-check.yaml');
  const { specs, require } = parse(shownCluster);
  expect(parse(await project.read('aisbf-check.yaml'))).toMatchObject({ specs, require });
  const codeLines = (await project.read('vitest.config.ts')).split('\n').filter((line) => /^\w/.test(line));
  expect(codeLines.join('\n')).toBe(shownAfter('// vitest.config.ts'));

  const healthy = await project.vitest('run', '--reporter=verbose');
  expect(healthy.stdout.match(/✓ specs\/support-bot.yaml > the bot looks up the order > on /g), healthy.all).toHaveLength(3);
  expect(healthy.exitCode, healthy.all).toBe(0);
  const received = await lab.upstreams.requests('beta');
  expect(received.filter(({ fields }) => fields.includes('tools')).length).toBeGreaterThanOrEqual(3);

  await lab.inject('node-on-sqlite', { on: 'aisbf-3' });
  await project.write('aisbf-check.yaml', shownCluster.replace(/^nodes: .*/, `nodes: ${JSON.stringify(urls)}`));
  const broken = await project.vitest('run', '--reporter=verbose');
  for (const line of shownAfter('```text').split('\n')) expect(broken.stdout).toContain(line);
  expect(broken.exitCode).toBe(1);
});
