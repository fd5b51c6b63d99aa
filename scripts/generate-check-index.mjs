// Part of `scripts/generate.mjs`: writes the index of the checks from the first line of each check's page, which says what a pass means.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { path, writeGenerated } from './generated.mjs';

const CHECKS = 'packages/aisbf-check/src/checks';
const INDEX = 'docs/reference/checks.md';
const NAMES = 'packages/aisbf-check/src/vitest/check-names.ts';

const checks = ['verify', 'audit', 'watch']
  .flatMap((stage) => readdirSync(path(`${CHECKS}/${stage}`)).map((id) => ({ id, page: `${CHECKS}/${stage}/${id}/README.md` })))
  .filter(({ page }) => existsSync(path(page)));
const rows = checks.map(({ id, page }) => {
  const [, title] = /^# [^:\n]+: (.*)/.exec(readFileSync(path(page), 'utf8')) ?? [];
  if (title === undefined)
    throw new Error(`Failed to read ${page}: its first line is not "# ${id}: ". Please write what a pass means there.`);
  return `| [${id}](../../${page}) | ${title} |`;
});

const table = ['| check | passes when |', '|---|---|', ...rows].join('\n');
const names = `// Written by \`npm run build\` from the folders of the checks.

/** The id of a check of this package. */
export type BuiltInCheckName =
${checks.map(({ id }) => `  | '${id}'`).join('\n')};
`;
writeGenerated({ [NAMES]: names, [INDEX]: `# All checks\n\n${table}\n` });
