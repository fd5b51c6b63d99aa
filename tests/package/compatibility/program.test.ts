import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { execaNode } from 'execa';
import { globSync } from 'tinyglobby';
import { expect, onTestFinished, test } from 'vitest';

const root = join(import.meta.dirname, '../../..');

test("a program that follows the last release's manual compiles and runs", async () => {
  const [config = expect.unreachable()] = globSync('fixtures/released/*/program/tsconfig.json', { cwd: root });
  // The output goes inside the repository, where the packages resolve by name.
  mkdirSync(join(root, 'reports'), { recursive: true });
  const folder = mkdtempSync(join(root, 'reports', 'program-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  await execaNode('node_modules/typescript/bin/tsc', ['-p', config, '--outDir', folder], { cwd: root });
  const { stdout } = await execaNode(join(folder, 'program/program.js'), { cwd: root });
  // The program runs its own check twice.
  expect(stdout).toMatch(/no-server-banner\/n1\/-\/-\/-\/-.* (\w+) \1 \d+$/);
});
