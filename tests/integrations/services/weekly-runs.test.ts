import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { aWorkspace } from '../../cli/command-line.js';

const page = readFileSync(new URL('../../../docs/reference/deploy.md', import.meta.url), 'utf8');
const [step] = z.tuple([z.object({ run: z.string() })]).parse(parse(/^- name: restore the history[^`]*/m.exec(page)?.[0] ?? ''));

/** A fake `gh`. It lists runs, the newest first, and fails to download an artifact that a run lacks. */
const GH = 'gh() { if [ "$2" = list ]; then ls -r runs; else cp -r "runs/$3/$5" "$7"; fi; }';

test.each([
  ['no earlier run', ['.keep'], undefined],
  ['no history yet', ['1/aisbf-check/log.txt'], undefined],
  ['two good runs', ['1/aisbf-check/history.sqlite', '2/aisbf-check/history.sqlite'], '2'],
  ['runs that ended early', ['1/aisbf-check/history.sqlite', '2/aisbf-check/log.txt', '3/cancelled'], '1'],
])('without a cache, the documented step restores the latest history: %s', async (_, files, expected) => {
  await using workspace = await aWorkspace();
  for (const file of files) await workspace.write(`runs/${file}`, file.charAt(0));
  await execa('bash', ['-e', '-c', `${GH}\n${step.run}`], { cwd: workspace.folder, env: { RUNNER_TEMP: workspace.folder } });
  const history = join(workspace.folder, 'reports/history.sqlite');
  expect(existsSync(history) ? readFileSync(history, 'utf8') : undefined).toBe(expected);
});
