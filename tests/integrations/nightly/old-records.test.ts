import { readdir, readFile, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { aWorkspace } from '../../cli/command-line.js';
import { startTinyNode, tinyClusterFile } from '../../cli/tiny-node.js';

const nameOn = (day: string, cluster = 'tiny'): string => `${cluster}-2020-01-${day}T00-00-00-000Z.ndjson`;

test('--keep-records deletes old records, but not the last green one, the baseline, or files of others', async () => {
  await using workspace = await aWorkspace();
  await using node = await startTinyNode();
  await workspace.write('aisbf-check.yaml', `${tinyClusterFile([node])}specs: [a.yaml]\n`);
  const night = (...words: readonly string[]) => workspace.run('nightly', '--check', 'specs', ...words);
  const oldFiles = async () => (await readdir(join(workspace.folder, 'reports'))).filter((name) => name.includes('2020')).toSorted();

  async function recordExpecting(status: number): Promise<string> {
    await workspace.write('a.yaml', `- { name: root, request: GET /, expect: { status: ${status} } }\n`);
    await workspace.run('diagnose', '--check', 'specs', '--record', 'new.ndjson');
    return readFile(join(workspace.folder, 'new.ndjson'), 'utf8');
  }
  const store = (record: string, day: string, name = nameOn(day)) =>
    workspace.write(`reports/${name}`, record.replace(/"at":"[^"]+"/, `"at":"2020-01-${day}T00:00:00.000Z"`));
  const [green, red] = [await recordExpecting(200), await recordExpecting(201)];
  await store(green, '01');
  await store(red, '02');
  await store(green, '03');
  await store(red, '04');
  await store(red.slice(0, -200), '05');
  await store(red, '06', 'incident-2020.ndjson');
  await store(red.replace('"name":"tiny"', '"name":"other"'), '07', nameOn('07', 'other'));
  await store('{"notes":true}\n', '08');
  const all = await oldFiles();

  expect((await night()).exitCode).toBe(1);
  await night('--keep-records', '30d', '--plan');
  expect(await oldFiles()).toEqual(all);

  const { stderr } = await night('--keep-records', '30d', '--baseline', `reports/${nameOn('02')}`);
  expect(stderr).toContain('3 run records deleted, older than 30 days');
  const ofOthers = ['incident-2020.ndjson', nameOn('07', 'other')];
  expect(await oldFiles()).toEqual([...ofOthers, nameOn('02'), nameOn('03'), nameOn('08')]);

  await recordExpecting(200);
  await night();
  await night('--keep-records', '30d');
  expect(await oldFiles()).toEqual([...ofOthers, nameOn('08')]);
});

test('--keep-records follows a cluster whose nodes move, and spares another of the same name and the files that it was given', async () => {
  await using workspace = await aWorkspace();
  await using node = await startTinyNode();
  await workspace.write('aisbf-check.yaml', `${tinyClusterFile([node])}specs: [a.yaml]\n`);
  await workspace.write('a.yaml', '- { name: root, request: GET /, expect: { status: 201 } }\n');
  await workspace.run('diagnose', '--check', 'specs', '--record', 'new.ndjson');
  const record = await readFile(join(workspace.folder, 'new.ndjson'), 'utf8');
  const [first = '', ...rest] = record.split('\n');
  function store(day: string, ...urls: readonly string[]) {
    const start = JSON.parse(first);
    const nodes = urls.map((url, index) => ({ ...start.cluster.nodes[0], id: `n${index + 1}`, url }));
    const moved = { ...start, at: `2020-01-${day}T00:00:00.000Z`, cluster: { ...start.cluster, nodes } };
    return workspace.write(`reports/${nameOn(day)}`, [JSON.stringify(moved), ...rest].join('\n'));
  }
  await store('01', 'http://production.test');
  await store('02', 'http://retired.test');
  await store('03', 'http://retired.test', node.url);
  await store('04', node.url);
  await symlink(join(workspace.folder, 'reports', nameOn('04')), join(workspace.folder, 'baseline.ndjson'));

  const { stderr } = await workspace.run('nightly', '--check', 'specs', '--keep-records', '30d', '--baseline', 'baseline.ndjson');
  expect(stderr).toContain('2 run records deleted');
  const oldFiles = (await readdir(join(workspace.folder, 'reports'))).filter((name) => name.includes('2020-01'));
  expect(oldFiles.toSorted()).toEqual([nameOn('01'), nameOn('04')]);
});
