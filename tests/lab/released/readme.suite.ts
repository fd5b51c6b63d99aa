import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { aWorkspace, inChildProcess } from '../../cli/command-line.js';
import { copyInstalledPackages } from '../../support/tarballs.js';

const readme = await readFile(join(import.meta.dirname, '../../../README.md'), 'utf8');

/** Returns the lines of README's code block that follow this text. */
const shownAfter = (start: string): string =>
  readme.split(`${start}\n`)[1]?.split('\n```')[0] ?? expect.unreachable(`README lacks ${start}`);

test("README's path on released nodes: the spec is sent, passes, and fails on a broken node", async () => {
  await using place = await aWorkspace(inChildProcess);
  // demo.test.ts runs README's commands for this install, in a fresh clone.
  const project = place.folder;
  await place.write('package.json', '{ "type": "module" }');
  await copyInstalledPackages(project);
  const read = (path: string) => readFile(join(project, path), 'utf8');
  await mkdir(join(project, 'specs'));
  await writeFile(join(project, 'specs/support-bot.yaml'), shownAfter('# specs/support-bot.yaml'));

  const script = [{ when: { contains: 'order 4711' }, toolCall: { name: 'get_order' } }];
  await using lab = await startLab({ engine: 'native', nodeKind: 'real', script });
  const urls = lab.nodes.map(({ url }) => url);
  const env = {
    PATH: process.env['PATH'] ?? '',
    HOME: place.folder,
    NO_COLOR: '1',
    OPS_TOKEN: lab.token('ops'),
    ADMIN_TOKEN: lab.token('admin'),
  };
  const npx = (...words: readonly string[]) =>
    execa('npx', ['--no-install', ...words], {
      cwd: project,
      env: { ...env, npm_config_update_notifier: 'false' },
      extendEnv: false,
      reject: false,
      all: true,
    });

  const init = ['init', '--suite', '--from', ...urls, '--token-env', 'OPS_TOKEN', '--user', 'admin', '--user-token-env', 'ADMIN_TOKEN'];
  const written = await npx('aisbf-check', ...init);
  expect(written.exitCode, written.all).toBe(0);
  const shownCluster = shownAfter('# aisbf-check.yaml');
  const { identities, specs, require } = parse(shownCluster);
  expect(parse(await read('aisbf-check.yaml'))).toMatchObject({ identities, specs, require });
  const codeLines = (await read('vitest.config.ts')).split('\n').filter((line) => /^\w/.test(line));
  expect(codeLines.join('\n')).toBe(shownAfter('// vitest.config.ts'));

  const healthy = await npx('vitest', 'run', '--reporter=verbose');
  expect(healthy.stdout.match(/✓ specs\/support-bot.yaml > the bot looks up the order > on /g), healthy.all).toHaveLength(3);
  expect(healthy.exitCode, healthy.all).toBe(0);
  const received = await lab.upstreams.requests('beta');
  expect(received.filter(({ fields }) => fields.includes('tools')).length).toBeGreaterThanOrEqual(3);

  await lab.inject('node-on-sqlite', { on: 'aisbf-3' });
  await writeFile(join(project, 'aisbf-check.yaml'), shownCluster.replace(/^nodes: .*/, `nodes: ${JSON.stringify(urls)}`));
  const broken = await npx('vitest', 'run', '--reporter=tree');
  for (const line of shownAfter('```text').split('\n')) expect(broken.stdout).toContain(line);
  expect(broken.exitCode).toBe(1);
});
