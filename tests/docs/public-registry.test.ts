import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { expect, test } from 'vitest';
import { z } from 'zod';

const root = join(import.meta.dirname, '../..');
const read = (file: string): string => readFileSync(join(root, file), 'utf8');

const NAME = '(?:aisbf-check(?:-lab|-nightly)?|fake-aisbf)';
/** One of our names as a word of a command line, and not as part of a path or URL. */
const PACKAGE = `["']?${NAME}(?![\\w/-]|\\.\\w)`;
const OPTIONS = '(?:-(?!-no-install)[\\w=-]+ +)*';
const FETCHES = [
  new RegExp(`\\b(?:npx|bunx|pnpx|dlx|npm (?:exec|x)) +${OPTIONS}(?:--package=)?${PACKAGE}`),
  new RegExp(`\\b(?:npm|pnpm|yarn|bun) (?:install|i|add) +(?:[\\w@^=./"'-]+ +)*${PACKAGE}`),
  new RegExp(`(?:\\bimage: *|\\bFROM +|\\bdocker pull +)${PACKAGE}`),
  new RegExp(`(?:npmjs\\.(?:com|org)(?:/package)?|unpkg\\.com|jsdelivr\\.net/npm)/${NAME}`),
];
const fetchesOurName = (line: string): boolean => FETCHES.some((pattern) => pattern.test(line));

/** The files that users run, copy or read. Tests are excluded, because they may quote forbidden commands. */
const files = execaSync('git', ['ls-files'], { cwd: root, lines: true }).stdout.filter(
  (file) => !/^(tests|fixtures)\/|\.(test\.ts|png)$/.test(file),
);

test.each([
  ['npx aisbf-check diagnose', true],
  ['npx -y fake-aisbf@0.1.0', true],
  ['npm install --save-dev vitest@4 aisbf-check-lab', true],
  ['image: aisbf-check:0.1.0', true],
  ['npx --no-install aisbf-check diagnose', false],
  ['npm install --save-dev git+https://HOST/aisbf-check.git', false],
  ['npm install aisbf-check-0.1.0.tgz', false],
  ['image: registry.example/aisbf-check', false],
])('%s fetches one of our names: %s', (line, fetches) => expect(fetchesOurName(line)).toBe(fetches));

test('no page, workflow, image or message fetches one of our names from a public registry', () => {
  expect(files).toEqual(expect.arrayContaining(['README.md', 'action.yml', 'docker/aisbf-check/Dockerfile']));
  const found = files.flatMap((file) =>
    read(file)
      .split('\n')
      .filter(fetchesOurName)
      .map((line) => `${file}: ${line}`),
  );
  expect(found).toEqual([]);
});

test('no example depends on one of our names, which npm install would fetch', () => {
  const manifests = files.filter((file) => /^(examples|docs)\/.*package\.json$/.test(file));
  expect(manifests).not.toEqual([]);
  expect(manifests.filter((file) => new RegExp(`"${NAME}":`).test(read(file)))).toEqual([]);
});

test('npm ci in a clone links our packages, and downloads none of them', () => {
  const lockFile = z.object({ packages: z.record(z.string(), z.object({ link: z.boolean().optional() })) });
  const { packages } = lockFile.parse(JSON.parse(read('package-lock.json')));
  const ours = Object.entries(packages).filter(([path]) => new RegExp(`node_modules/${NAME}$`).test(path));
  expect(ours.map(([, { link }]) => link)).toEqual([true, true, true, true]);
});
