import { expect, test } from 'vitest';
import { aWorkspace } from './command-line.js';
import { startTinyNode, tinyClusterFile } from './tiny-node.js';

const FILE = 'my staging.yaml';
const COMMAND = /aisbf-check (?:diagnose|gate|doctor|init|changes) [^"\n]*/g;

test.each([
  ['an argument', {}, [FILE]],
  ['an option', {}, ['--cluster', FILE]],
  ['the variable', { AISBF_CHECK_CLUSTER: FILE }, []],
])('every suggested command keeps a cluster file that %s names', async (_, env, words) => {
  await using workspace = await aWorkspace();
  await using node = await startTinyNode();
  await workspace.write(FILE, `${tinyClusterFile([node])}specs: [{ name: root, request: GET /, expect: { status: 201 } }]\n`);
  const { stdout } = await workspace.runWith(env, 'gate', '--quick', '--json', ...words);
  const commands = stdout.match(COMMAND) ?? [];
  expect(commands).toContainEqual(expect.stringContaining('aisbf-check gate --cluster'));
  expect(commands.filter((command) => !command.includes(`'${FILE}'`))).toEqual([]);
});
