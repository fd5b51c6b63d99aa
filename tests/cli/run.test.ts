import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { documentSchema } from '../../packages/aisbf-check/src/report/document-schema.js';
import { aWorkspace, type CommandOutput, type Workspace } from './command-line.js';
import { startTinyNode, TINY_TOKEN, tinyClusterFile } from './tiny-node.js';

const documentOf = ({ stdout }: CommandOutput) => documentSchema.parse(JSON.parse(stdout));

function everythingIn(place: Workspace): string {
  const files = readdirSync(place.folder, { recursive: true, encoding: 'utf8', withFileTypes: true }).filter((entry) => entry.isFile());
  return files.map((entry) => readFileSync(join(entry.parentPath, entry.name), 'utf8')).join('\n');
}

describe.each(['diagnose', 'gate'])('%s', (command) => {
  test('exits 0 on a healthy cluster, with one JSON document on stdout', async () => {
    await using place = await aWorkspace();
    await using one = await startTinyNode();
    await using two = await startTinyNode();
    await place.write('aisbf-check.yaml', tinyClusterFile([one, two]));
    const ran = await place.run(command, '--json');
    // A global token alone exercises nothing that needs the database, so the verdict is a warning about coverage.
    expect(documentOf(ran)).toMatchObject({ cluster: 'tiny', verdict: 'warn', exitCode: 0, findings: [{ id: 'coverage-too-small' }] });
    expect(ran.exitCode).toBe(0);
    expect(existsSync(join(place.folder, documentOf(ran).record ?? 'none'))).toBe(true);
    expect(everythingIn(place) + ran.stdout + ran.stderr).not.toContain(TINY_TOKEN);
  });

  test('exits 1 on a cluster with a broken node, and prints the cause first', async () => {
    await using place = await aWorkspace();
    await using one = await startTinyNode();
    await using two = await startTinyNode();
    await using three = await startTinyNode({ models: false });
    const file = await place.write('c.yaml', tinyClusterFile([one, two, three]));
    const ran = await place.run(command, file);
    expect(ran.exitCode).toBe(1);
    expect(ran.stdout.split('\n')[0]).toContain('n3');
    expect(ran.stdout).toContain('curl -sS -i');
    expect(ran.stdout).not.toContain('\u001b');
  });

  test('exits 2 if a required check cannot be evaluated', async () => {
    await using place = await aWorkspace();
    await using one = await startTinyNode();
    const file = await place.write('c.yaml', `${tinyClusterFile([one], false)}require: [node-health, node-models]\n`);
    const ran = await place.run(command, '--cluster', file, '--json');
    const document = documentOf(ran);
    expect(document).toMatchObject({ verdict: 'unknown', exitCode: 2 });
    expect(document.inconclusive).toMatchObject([{ check: 'node-models', testCases: 1 }]);
    expect(document.inconclusive[0]?.reason).toContain('add identities: [{ id: ops, kind: global');
    expect(ran.exitCode).toBe(2);
    const { stdout } = await place.run(command, '--cluster', file);
    expect(stdout.replace(/\s+/g, ' ')).toMatch(
      /^INCONCLUSIVE \[one node only\] The required check "node-models" has no result .*add identities/,
    );
  });

  test('exits 0 if only declarations are missing, and says what is not covered', async () => {
    await using place = await aWorkspace();
    await using one = await startTinyNode();
    const file = await place.write('c.yaml', tinyClusterFile([one], false));
    const ran = await place.run(command, '--cluster', file);
    expect(ran.exitCode).toBe(0);
    expect(ran.stdout.replace(/\s+/g, ' ')).toMatch(
      /^WARN \[one node only\] 1 warning; \d+ tests passed in \d+ of \d+ checks\. Not tested: database, cache, balancer, routes, provider lists\./,
    );
    expect((await place.run(command, '--cluster', file, '--fail-on', 'warning')).exitCode).toBe(1);
  });
});

// `gate` evaluates `require` with the same code, and a test above proves its exit code 2.
describe('diagnose', () => {
  const command = 'diagnose';

  test('exits 2 if a required check lacks a declaration, and names the check and the line to add', async () => {
    await using place = await aWorkspace();
    await using one = await startTinyNode();
    const file = await place.write('c.yaml', `${tinyClusterFile([one])}require: [node-health, shared-cache]\n`);
    const ran = await place.run(command, '--cluster', file);
    expect(ran.exitCode).toBe(2);
    expect(ran.stdout.replace(/\s+/g, ' ')).toMatch(
      /^INCONCLUSIVE \[one node only\] The required check "shared-cache" has no result \(the cluster file has no Redis; add redis: \{ url: "\$\{REDIS_URL\}" \}\)\. Add that line to the cluster file/,
    );
  });

  test('names the permission that a required check lacks', async () => {
    await using place = await aWorkspace();
    await using one = await startTinyNode();
    const file = await place.write('c.yaml', `${tinyClusterFile([one])}routes: ["alpha/m"]\nrequire: [route-matrix]\n`);
    const ran = await place.run(command, '--cluster', file);
    expect(ran.exitCode).toBe(2);
    expect(ran.stdout.replace(/\s+/g, ' ')).toContain('Run it with --allow spends.');
  });

  test('is inconclusive if a required check does not exist, and suggests the closest id', async () => {
    await using place = await aWorkspace();
    await using one = await startTinyNode();
    const file = await place.write('c.yaml', `require: [node-health, node-heath]\n${tinyClusterFile([one])}`);
    const typo = 'c.yaml:1:24 require[1]: no check has the id node-heath (did you mean node-health?)';
    const ran = await place.run(command, '--cluster', file, '--json');
    expect(ran).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(typo) });
    expect(documentOf(ran)).toMatchObject({
      verdict: 'unknown',
      inconclusive: [{ check: 'node-heath', reason: 'unknown check (did you mean node-health?)' }],
    });
    expect(await place.run('doctor', '--cluster', file)).toMatchObject({ exitCode: 1, stdout: expect.stringContaining(typo) });
  });

  test('stays inconclusive for an unknown required check with --check, and so does its record', async () => {
    await using place = await aWorkspace();
    await using one = await startTinyNode();
    const file = await place.write('c.yaml', `require: [node-models, node-heath]\n${tinyClusterFile([one])}`);
    const expected = { exitCode: 2, inconclusive: [{ check: 'node-heath' }] };
    const ran = await place.run(command, '--cluster', file, '--check', 'node-health', '--record', 'run.ndjson', '--json');
    expect(documentOf(ran)).toMatchObject(expected);
    expect(documentOf(await place.run('judge', 'run.ndjson', '--json'))).toMatchObject(expected);
  });
});

describe.each(['diagnose', 'gate'])('%s', (command) => {
  test('is narrowed by --check and --node', async () => {
    await using place = await aWorkspace();
    await using one = await startTinyNode();
    await using two = await startTinyNode({ models: false });
    const file = await place.write('c.yaml', tinyClusterFile([one, two]));
    const narrow = await place.run(command, '--cluster', file, '--json', '--check', 'node-health');
    expect(documentOf(narrow).checks.map(({ id }) => id)).toEqual(['node-health']);
    expect(narrow.exitCode).toBe(0);
    const whole = documentOf(await place.run(command, '--cluster', file, '--json', '--node', 'n2'));
    expect(whole.exitCode).toBe(1);
    expect(whole.checks.find(({ id }) => id === 'node-health')?.cells).toMatchObject({ pass: 3, fail: 0 });
    const without = documentOf(await place.run(command, '--cluster', file, '--json', '--skip', 'node-models,same-inventory'));
    const ran = without.checks.map(({ id }) => id);
    expect(ran).toContain('node-health');
    expect(ran).not.toContain('node-models');
    const identity = documentOf(await place.run(command, '--cluster', file, '--json', '--identity', 'ops'));
    expect(identity.checks.filter(({ cells }) => cells.pass > 0).map(({ id }) => id)).toContain('identities');
    expect(identity.checks.find(({ id }) => id === 'node-health')?.cells.pass).toBe(0);
  });
});

test('gate writes a JUnit case for each finding and test case, and judge reproduces the report', async () => {
  await using place = await aWorkspace();
  await using one = await startTinyNode();
  const file = await place.write('c.yaml', tinyClusterFile([one]));
  const gated = await place.run('gate', '--cluster', file, '--json', '--record', 'r.ndjson', '--junit', 'out/j.xml');
  const judged = await place.run('judge', 'r.ndjson', '--json', '--junit', 'again.xml');
  expect(documentOf(judged)).toEqual(documentOf(gated));
  const { checks, findings } = documentOf(gated);
  const cases = checks.reduce((sum, { cells: { pass, fail, unknown, notEvaluated } }) => sum + pass + fail + unknown + notEvaluated, 0);
  const xml = readFileSync(join(place.folder, 'out', 'j.xml'), 'utf8');
  expect(xml.match(/<testcase /g)).toHaveLength(findings.length + cases);
  expect(xml).toContain('name="node-health/n1/-/-/-/-"');
  expect(readFileSync(join(place.folder, 'again.xml'), 'utf8')).toBe(xml);
});

test('gate ignores a Vitest configuration in the working directory', async () => {
  await using place = await aWorkspace();
  await using one = await startTinyNode();
  await place.write('vitest.config.ts', "throw new Error('not ours to read');");
  const file = await place.write('c.yaml', tinyClusterFile([one]));
  expect(await place.run('gate', '--cluster', file)).toMatchObject({ exitCode: 0 });
});

test('doctor checks nodes, tokens and spec files', async () => {
  await using place = await aWorkspace();
  await using one = await startTinyNode();
  const file = await place.write('c.yaml', `${tinyClusterFile([one])}\nspecs: [named.yaml]\n`);
  for (const name of ['named', 'forgotten']) await place.write(`${name}.yaml`, `- { name: ${name}, as: ops, request: GET /version }\n`);
  const ran = await place.run('doctor', '--cluster', file);
  expect(ran.stdout).toMatch(/✓ specs +1 spec loaded from 1 file\n– spec files +not run, .*: forgotten\.yaml\n/);
  expect(ran.stdout).toMatch(/✓ node n1 /);
  expect(ran.stdout).toMatch(/✓ token of ops /);
  expect(ran.exitCode).toBe(0);
});

test('Ctrl-C ends the run, closes the record and still prints the report', async () => {
  await using place = await aWorkspace();
  await using one = await startTinyNode({ silentOn: '/api/models' });
  const file = await place.write('c.yaml', tinyClusterFile([one]));
  const tool = join(import.meta.dirname, '../../packages/aisbf-check/bin/aisbf-check.js');
  const child = execa(process.execPath, [tool, 'diagnose', '--cluster', file, '--json', '--record', 'r.ndjson'], {
    cwd: place.folder,
    env: { TINY_TOKEN },
    reject: false,
    lines: false,
  });
  for await (const line of child.iterable({ from: 'stderr' })) {
    if (line.startsWith('running ')) child.kill('SIGINT');
  }
  const { exitCode, stdout, stderr } = await child;
  const ran: CommandOutput = { exitCode, stdout, stderr };
  expect(documentOf(ran).verdict).not.toBe('pass');
  expect(ran.exitCode).toBe(documentOf(ran).exitCode);
  expect(readFileSync(join(place.folder, 'r.ndjson'), 'utf8')).toContain('"interrupted"');
});

test('an interrupted doctor marks no node', async () => {
  await using place = await aWorkspace();
  await using node = await startTinyNode({ silentOn: '/health' });
  const file = await place.write('c.yaml', tinyClusterFile([node]));
  const tool = join(import.meta.dirname, '../../packages/aisbf-check/bin/aisbf-check.js');
  const child = execa(process.execPath, [tool, 'doctor', '--cluster', file], { cwd: place.folder, env: { TINY_TOKEN }, reject: false });
  await expect.poll(() => node.requests, { timeout: 120_000 }).toContain('GET /health');
  child.kill('SIGINT');
  const { exitCode, stdout } = await child;
  expect([exitCode, stdout.match(/✗ \w+/g)]).toEqual([1, ['✗ interrupted']]);
});

test('doctor checks clocks, and finds a node that is declared twice', async () => {
  await using place = await aWorkspace();
  await using one = await startTinyNode();
  // Validation rejects a duplicate address. Two names for one address are found only by resolving them.
  const alias = { ...one, url: one.url.replace('127.0.0.1', 'localhost') };
  const file = await place.write('c.yaml', tinyClusterFile([one, alias]));
  const ran = await place.run('doctor', '--cluster', file);
  expect(ran.stdout).toMatch(/✓ clock of n1 /);
  expect(ran.stdout).toMatch(/✗ address of n2 .* is that of n1/);
  expect(ran.exitCode).toBe(1);
});
