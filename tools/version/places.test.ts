import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { escapeRegExp } from 'es-toolkit';
import { satisfies } from 'semver';
import { globSync } from 'tinyglobby';
import { expect, test } from 'vitest';
import { editsForVersion } from './places.js';

const root = join(import.meta.dirname, '../..');
const read = (file: string) => readFileSync(join(root, file), 'utf8');
const { version } = JSON.parse(read('package.json'));

test('no place lags behind the version', () => {
  expect([...editsForVersion(version, root).keys()], `Please run npm run update -- version ${version}`).toEqual([]);
});

test('the changelog begins with this version', () => {
  expect(/^## (\S+)/m.exec(read('CHANGELOG.md'))?.[1]).toBe(version);
});

test("the manual's range for the chart includes this version", () => {
  const [, range = 'missing'] = /name: aisbf-check, version: "?(~[\d.]+)/.exec(read('docs/reference/deploy.md')) ?? [];
  expect(satisfies(version, range), range).toBe(true);
});

test('a new version leaves no earlier one in the packages, the chart and the manifests', () => {
  const edits = editsForVersion('9.8.7', root);
  const released = read('CHANGELOG.md').match(/(?<=^## )\S+/gm) ?? [];
  const earlier = new RegExp(`(?<![\\d.])(${released.map(escapeRegExp).join('|')})(?![\\d.])`);
  const files = globSync(['package.json', 'packages/*/package.json', 'action.yml', '{deploy,examples,.github}/**'], {
    cwd: root,
    ignore: ['**/node_modules', '**/reports', '**/allure-*'],
  });
  expect(files.filter((file) => earlier.test(edits.get(file) ?? read(file)))).toEqual([]);
});

test('a new version changes only our own packages in the lock file', () => {
  const { packages } = JSON.parse(editsForVersion('9.8.7', root).get('package-lock.json') ?? '');
  const changed = Object.keys(packages).filter((path) => packages[path].version === '9.8.7');
  expect(changed).toEqual(['', 'packages/aisbf-check', 'packages/fake-aisbf', 'packages/lab', 'packages/nightly']);
});

test('this version is not that of a stored release', () => {
  const records = globSync('fixtures/released/*/records/*healthy*.ndjson.gz', { cwd: root, absolute: true });
  const versions = records.map((file) => /"tool":"([^"]+)"/.exec(gunzipSync(readFileSync(file)).toString())?.[1]);
  expect(versions).toContain('0.1.0');
  expect(versions, 'Please run npm run update -- version NUMBER').not.toContain(version);
});
