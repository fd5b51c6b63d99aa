import { readFileSync } from 'node:fs';
import { symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { pick } from 'es-toolkit';
import { expect, test } from 'vitest';
import { aProject, PLAIN_CONFIG } from '../../integrations/vitest/project.js';

const root = join(import.meta.dirname, '../../..');
const readme = readFileSync(join(root, 'README.md'), 'utf8');

/** Returns the lines of README's code block that follow this text. */
const shownAfter = (start: string): string =>
  readme.split(`${start}\n`)[1]?.split('\n```')[0] ?? expect.unreachable(`README lacks ${start}`);

const BOT = `import OpenAI from 'openai';
export const createBot = (options) => {
  const { completions } = new OpenAI(options).chat;
  const send = (content) => completions.create({ model: 'autoselect/coding-default', messages: [{ role: 'user', content }] });
  return { ask: (question) => send(question).then(({ choices }) => choices[0].message.content, () => 'Sorry') };
};`;

test("README's lab test passes with README's other files, and fails without its fault", async () => {
  const shown = shownAfter('// bot.test.ts').replace('testWithLab({', "testWithLab({ engine: 'native',");
  const files = {
    'vitest.config.mjs': PLAIN_CONFIG,
    'aisbf-check.yaml': shownAfter('# aisbf-check.yaml'),
    'specs/support-bot.yaml': shownAfter('# specs/support-bot.yaml'),
    'bot.js': BOT,
    'bot.test.ts': shown,
    'without-fault.test.ts': shown.replace(/.*lab\.inject.*\n/, ''),
  };
  const folders = Object.entries(pick(process.env, ['HOME', 'XDG_CACHE_HOME', 'TMPDIR'])).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, value]],
  );
  const project = await aProject(files, Object.fromEntries(folders));
  await symlink(join(root, 'node_modules/openai'), join(project.folder, 'node_modules/openai'));
  const { all } = await project.vitest('run', '--maxWorkers=1');
  expect(all).toMatch(/FAIL +without-fault\.test\.ts.*to contain 'Sorry'/s);
  expect(all).toMatch(/Tests +1 failed \| 1 passed \(2\)/);
});
