import { describe, expect, test } from 'vitest';
import { aWorkspace } from './command-line.js';
import { startTinyNode, tinyClusterFile } from './tiny-node.js';

describe('a usage error exits 64 with a suggestion and empty stdout', () => {
  test.each([
    [['diagnos'], 'Did you mean diagnose?'],
    [['diagnose', '--jsno'], 'Did you mean --json?'],
    [['diagnose', '--allow', 'spend'], 'did you mean spends?'],
    [['diagnose', '--fail-on', 'nothing'], 'Allowed choices are error, warning'],
    [['explain', 'node-helth'], 'did you mean node-health?'],
    [['judge', 'nowhere.ndjson'], 'Failed to read the run record'],
    [['judge'], "missing required argument 'record'"],
    [[], 'Commands to gate a deployment:\n  init '],
    [['gate', 'specs/a.yaml', 'specs/b.yaml'], 'use --spec'],
    [['diagnose', 'a.yaml', '--cluster', 'b.yaml'], 'two cluster files are named'],
  ])('%j', async (words, said) => {
    await using place = await aWorkspace();
    const ran = await place.run(...words);
    expect(ran).toMatchObject({ exitCode: 64, stdout: '' });
    expect(ran.stderr).toContain(said);
  });

  test.each([
    [['diagnose', '--check', 'node-heath'], 'did you mean node-health?'],
    [['diagnose', '--skip', 'node-heath'], 'did you mean node-health?'],
    [['gate', '--node', 'nort'], 'did you mean north?'],
    [['diagnose', '--route', 'chat-defualt'], 'did you mean chat-default?'],
    [['gate', '--identity', 'opps'], 'did you mean ops?'],
    [['diagnose', '--check', 'node-health', '--route', 'chat-default'], 'no test is left with --check node-health --route chat-default'],
    [['gate', '--check', 'node-health', '--skip', 'node-health'], 'no test is left'],
  ])('%j is rejected before any probe', async (words, said) => {
    await using place = await aWorkspace();
    const nodes = 'nodes:\n  - { id: north, url: "http://127.0.0.1:9" }\n';
    const identities = `identities:\n  - { id: ops, kind: global, token: "\${TINY_TOKEN}" }\n`;
    const routes = 'routes:\n  - { id: chat-default, model: "p/m", identities: [ops] }\n';
    await place.write('aisbf-check.yaml', `name: tiny\n${nodes}${identities}${routes}`);
    const ran = await place.run(...words);
    expect(ran).toMatchObject({ exitCode: 64, stdout: '', stderr: expect.stringContaining(said) });
  });
});

describe('an invalid cluster file exits 78 with empty stdout', () => {
  test.each(['diagnose', 'gate', 'doctor'])('%s', async (command) => {
    await using place = await aWorkspace();
    const file = await place.write('bad.yaml', 'name: tiny\nnods: []\n');
    const ran = await place.run(command, '--cluster', file, '--json');
    expect(ran).toMatchObject({ exitCode: 78, stdout: '' });
    expect(ran.stderr).toMatch(/bad\.yaml:2:1 .*did you mean nodes\?/);
  });

  test('a missing file', async () => {
    await using place = await aWorkspace();
    expect(await place.run('diagnose')).toMatchObject({ exitCode: 78, stdout: '', stderr: expect.stringContaining('aisbf-check.yaml') });
  });
});

test('an unwritable record exits 73 with empty stdout, and prints a stack trace only with --debug', async () => {
  await using place = await aWorkspace();
  const file = await place.write('c.yaml', 'name: tiny\nnodes:\n  - { id: n, url: "http://127.0.0.1:9" }\n');
  const words = ['diagnose', '--cluster', file, '--record', '/dev/null/nowhere.ndjson'];
  const ran = await place.run(...words);
  expect(ran).toMatchObject({ exitCode: 73, stdout: '', stderr: expect.stringMatching(/^Failed to write the run record/) });
  expect(ran.stderr).not.toContain('    at ');
  expect((await place.run(...words, '--debug')).stderr).toContain('    at ');
});

test.each([['diagnose'], ['doctor'], ['judge', 'r.ndjson'], ['nightly']])(
  '%s warns that a second --cluster replaces the first',
  async (...words) => {
    await using place = await aWorkspace();
    const { stderr } = await place.run(...words, '--cluster', 'a.yaml', '--cluster=b.yaml');
    expect(stderr).toMatch(/^Warning: --cluster b\.yaml replaces --cluster a\.yaml\./);
  },
);

test('version, help and pages go to stdout and exit 0', async () => {
  await using place = await aWorkspace();
  expect(await place.run('--version')).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/^\d+\.\d+\.\d+$/), stderr: '' });
  expect(await place.run('--help')).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('diagnose'), stderr: '' });
  expect(await place.run('lab', '--help')).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('--fault'), stderr: '' });
  expect(await place.run('explain', '--raw', 'node-health/n1/-/-/-/-')).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(/^# /),
    stderr: '',
  });
});

test('the help lists the commands of the three jobs first, and all others in its last group', async () => {
  await using place = await aWorkspace();
  const { stdout } = await place.run('--help');
  const groups = stdout
    .split(/^Commands .*:$/m)
    .slice(1)
    .map((group) => [...group.matchAll(/^ {2}([a-z]+)/gm)].map(([, name]) => name).join(' '));
  expect(groups).toEqual([
    'init doctor gate',
    'nightly history',
    'diagnose explain reproduce lab',
    'changes compare completion contract drill export fleet judge merge replay watch help',
  ]);
});

test('doctor without a cluster file checks this machine', async () => {
  await using place = await aWorkspace();
  const ran = await place.run('doctor', '--json');
  const titles: unknown = JSON.parse(ran.stdout);
  expect(titles).toEqual(expect.arrayContaining([expect.objectContaining({ title: 'Node', state: 'ok' })]));
  expect(titles).toEqual(expect.arrayContaining([expect.objectContaining({ title: 'lab engine native' })]));
});

test.each([
  ['gate specs/list.yaml', ['list']],
  ['diagnose specs/more/map.yaml', ['map']],
  ['doctor --cluster specs/list.yaml', ['list']],
  ['nightly specs/', ['list', 'map']],
  ['watch specs/more', ['map']],
])('%s suggests a command that runs those specs', async (line, names) => {
  await using place = await aWorkspace();
  await using node = await startTinyNode();
  await place.write('aisbf-check.yaml', `${tinyClusterFile([node])}specs: [specs/, { name: inline, request: GET / }]`);
  await place.write('specs/list.yaml', '- { name: list, request: GET / }');
  await place.write('specs/more/map.yaml', 'defaults: { on: nodes }\nspecs: [{ name: map, request: GET / }]');
  const { exitCode, stderr } = await place.run(...line.split(' '));
  expect(exitCode).toBe(78);
  const [suggested] = /gate --spec \S+/.exec(stderr) ?? expect.fail(stderr);
  const { stdout } = await place.run(...suggested.split(' '), '--json');
  expect(JSON.parse(stdout)).toMatchObject({ specs: names.map((name) => ({ name })) });
});
