import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { pageIds } from '../../packages/aisbf-check/src/cli/explain/pages.js';
import { packInto } from '../support/tarballs.js';

const root = fileURLToPath(new URL('../..', import.meta.url));
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

let folder: string;
let files: ReadonlySet<string>;
/** Returns true if the package has this file, or files in this folder. */
const isThere = (path: string): boolean => {
  const plain = path.replace(/\/$/, '');
  return files.has(plain) || [...files].some((file) => file.startsWith(`${plain}/`));
};
const pages = (): readonly string[] => [...files].filter((path) => path.endsWith('.md'));
const packed = (page: string): string => readFileSync(join(folder, 'package', page), 'utf8');

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'aisbf-check-links-'));
  const tarballs = await packInto(folder);
  await execa('tar', ['xzf', tarballs['aisbf-check'], '-C', folder]);
  const { stdout } = await execa('tar', ['tzf', tarballs['aisbf-check']]);
  files = new Set(stdout.split('\n').map((path) => path.replace('package/', '')));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

test('every link of a packed page leads to a packed file', () => {
  const dead = pages().flatMap((page) =>
    [...packed(page).matchAll(/\]\(([^)#\s]+)(?:#[^)]*)?\)/g)]
      .map(([, link = '']) => link)
      .filter((link) => !/^[a-z]+:/.test(link) && !isThere(posix.join(posix.dirname(page), link)))
      .map((link) => `${page}: ${link}`),
  );
  expect(pages().length).toBeGreaterThan(100);
  expect(dead).toEqual([]);
});

/** Matches a path in this repository. The package must contain it, or the page must say that it is in the source repository. */
const PATH = /`((?:packages|src|tests|scripts|fixtures|examples|docs|schema|docker|releases|\.ci|\.github)\/[^`\s<]*)`/g;
/** Matches a placeholder in a path, as in `releases/VERSION.json`. */
const PLACEHOLDER = /\b(VERSION|NAME|ID)\b/;

test('every link of a page in the repository leads to a file', async () => {
  const { stdout } = await execa('git', ['ls-files', '-co', '--exclude-standard', '*.md'], { cwd: root });
  const dead = stdout.split('\n').flatMap((page) =>
    [...read(page).matchAll(/\]\(([^)#\s]+)(?:#[^)]*)?\)/g)]
      .map(([, link = '']) => link)
      .filter((link) => !/^[a-z]+:/.test(link) && !existsSync(join(root, posix.dirname(page), link)))
      .map((link) => `${page}: ${link}`),
  );
  expect(dead).toEqual([]);
});

test('a page that names files of the source repository says so', () => {
  const silent = pages().flatMap((page) => {
    const text = packed(page);
    if (text.split('\n\n').slice(0, 3).join(' ').includes('source repository')) return [];
    return text
      .split('\n\n')
      .filter((paragraph) => !paragraph.includes('source repository'))
      .flatMap((paragraph) => [...paragraph.matchAll(PATH)].map(([, path = '']) => path))
      .filter((path) => !PLACEHOLDER.test(path) && !isThere(path) && !isThere(posix.join(posix.dirname(page), path)))
      .map((path) => `${page}: ${path}`);
  });
  expect(silent).toEqual([]);
});

test('messages refer to pages by id, never by a path', () => {
  const sources = readdirSync(join(root, 'packages/aisbf-check/src'), { recursive: true, encoding: 'utf8' }).filter(
    (path) => path.endsWith('.ts') && !path.endsWith('.test.ts'),
  );
  const lines = sources.flatMap((source) =>
    read(join('packages/aisbf-check/src', source))
      .split('\n')
      .filter((line) => !/^\s*(\/?\*|\/\/|import |export .* from )/.test(line)),
  );
  expect(lines.filter((line) => /(?<![\w./-])docs\/[\w./-]+\.md/.test(line))).toEqual([]);
});

test('every page that code, schemas, examples and deploy files name exists', async () => {
  const paths = ['packages', 'examples', 'deploy', 'docker', 'tools', '.github', 'action.yml'];
  const pattern = '(^|[^/])docs/[a-z/-]+\\.md|aisbf-check explain [a-z][a-z0-9-]+';
  const { stdout } = await execa('git', ['grep', '-hoIE', pattern, '--', ...paths, ':!*.test.ts'], { cwd: root, lines: true });
  const named = [...new Set(stdout.map((match) => match.replace(/^.(?=docs\/)|^aisbf-check explain /, '')))];
  expect(named).toEqual(expect.arrayContaining(['kubernetes', 'released-nodes', 'docs/reference/faults.md']));
  // `aisbf-check explain lists all pages` is a sentence.
  const ids = ['lists', ...pageIds()];
  expect(named.filter((name) => (name.endsWith('.md') ? !existsSync(join(root, name)) : !ids.includes(name)))).toEqual([]);
});
