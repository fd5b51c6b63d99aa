import { readFileSync, writeFileSync } from 'node:fs';
import { groupBy, upperFirst } from 'es-toolkit';
import { expect, test } from 'vitest';
import { allChecks } from '../../packages/aisbf-check/src/checks/registry.js';
import { symptomRows } from '../../packages/aisbf-check/src/cli/explain/symptom-pages.js';
import { catalogue } from '../../packages/aisbf-check/src/diagnose/findings/catalogue.js';
import { renderTerminal } from '../../packages/aisbf-check/src/report/terminal.js';
import { assessOnItsDay } from '../../packages/aisbf-check/src/run/assess.js';
import { withUsualNames } from '../../packages/aisbf-check/testing/stored/random-names.js';
import { stored } from '../../packages/aisbf-check/testing/stored/records.js';

/** `AISBF_CHECK_WRITE_DOCS=1` puts what the report prints now into the pages, instead of comparing. */
const writes = process.env['AISBF_CHECK_WRITE_DOCS'] === '1';

/** Matches `<!-- record: NAME -->` or `<!-- record: NAME, 4 lines -->`, and the output below it. */
const SHOWN = /^(?<opening><!-- record: (?<record>[^\s,]+)(?:, (?<lines>\d+) lines)? -->\n```text\n)(?<output>[\s\S]*?)(?=\n```$)/m;
/** The number of lines does not count the comparison, which is always shown whole. */
const COMPARED = /\n {2}compared .*(?:\n {3}.*)*/;
const TITLE_AND_EVIDENCE = /^[\s\S]*?\n {2}evidence .*(?:\n {3}.*)*/;

/** Returns the beginning of a finding in the report of a record of the corpus. */
function printedFinding(id: string, record: string): string {
  const { view, document } = assessOnItsDay(stored(record), allChecks);
  const blocks = renderTerminal(view, document, { color: false }).split('\n\n');
  const block = blocks.find((text) => text.split('\n').some((line) => line.endsWith(` explain ${id}`)));
  const [printed] = TITLE_AND_EVIDENCE.exec(block ?? '') ?? [];
  if (printed === undefined) throw new Error(`Failed to show ${id}: the report of ${record} lacks it. Please name another record.`);
  return withUsualNames(printed);
}

const pages = catalogue
  .map(({ id }) => ({ id, file: new URL(`../../docs/findings/${id}.md`, import.meta.url) }))
  .map(({ id, file }) => ({ id, file, page: readFileSync(file, 'utf8') }))
  .filter(({ page }) => page.includes('<!-- record: '));

test("the findings in README's table have a page with an output", () => {
  const readme = readFileSync(new URL('../../README.md', import.meta.url), 'utf8');
  const linked = [...readme.matchAll(/\(docs\/findings\/([\w-]+)\.md\) \|$/gm)].map(([, id]) => id);
  expect(linked).toHaveLength(4);
  expect(pages.map(({ id }) => id)).toEqual(expect.arrayContaining(linked));
});

function indexSection(heading: string, symptom: string | null): string {
  const findings = catalogue.filter((finding) => finding.symptom === symptom);
  const items = Object.entries(groupBy(findings, ({ layer }) => layer ?? 'no single layer')).map(([layer, group]) => {
    const links = group.map(({ id }) => `[${id}](${id}.md)`).sort();
    return `- **${layer}:** ${links.join(', ')}`;
  });
  return `## ${upperFirst(heading)}\n\n${items.join('\n')}`;
}

test('the index lists each finding under its symptom and layer', () => {
  const file = new URL('../../docs/findings/README.md', import.meta.url);
  const sections = [...symptomRows.map(({ id, symptom }) => indexSection(symptom, id)), indexSection('other symptoms', null)];
  const index = `<!-- index -->\n${sections.join('\n\n')}\n<!-- /index -->`;
  if (writes) writeFileSync(file, readFileSync(file, 'utf8').replace(/<!-- index -->.*<!-- \/index -->/s, index));
  expect(readFileSync(file, 'utf8'), 'Please run `npm run update -- outputs`.').toContain(index);
});

test.each(pages)('the page of $id shows what the report prints', ({ id, file, page }) => {
  const { opening = '', record = '', lines, output } = SHOWN.exec(page)?.groups ?? {};
  const whole = printedFinding(id, record);
  const comparedLineCount = (COMPARED.exec(whole)?.[0] ?? '').split('\n').length - 1;
  const printed = whole
    .split('\n')
    .slice(0, lines === undefined ? undefined : Number(lines) + comparedLineCount)
    .join('\n');
  if (writes) {
    const updated = page.replace(SHOWN, () => opening + printed);
    writeFileSync(file, updated);
    return;
  }
  expect(output, 'Please run `npm run update -- outputs`.').toBe(printed);
});
