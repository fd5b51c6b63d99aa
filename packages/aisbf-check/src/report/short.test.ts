import { describe, expect, test } from 'vitest';
import { aCheck, aFinding, judged, viewOf } from '../../testing/report/a-view.js';
import { buildDocument } from './build-document.js';
import { renderShort } from './short.js';

const view = viewOf([
  judged({ check: 'node-health', node: 'n1' }, 'pass', 'fine'),
  judged({ check: 'node-health', node: 'n2' }, 'fail', 'silent'),
]);
const options = { checks: [aCheck('node-health')], record: 'reports/shop.ndjson' };
const linesOf = (findings: Parameters<typeof buildDocument>[1]['findings']): readonly string[] =>
  renderShort(view, buildDocument(view, { findings, explained: new Set() }, options))
    .trimEnd()
    .split('\n');

const quiet = viewOf([judged({ check: 'node-health', node: 'n1' }, 'pass', 'fine')]);

describe('the short report, for a ticket', () => {
  test('shows cause, evidence, first check, next command and versions', () => {
    const lines = linesOf([aFinding()]);
    expect(lines[0]).toBe('ERROR n2 does not answer');
    expect(lines.some((line) => line.startsWith('evidence: '))).toBe(true);
    expect(lines).toContain('first check: Look whether the process runs on n2.');
    expect(lines).toContain('next: aisbf-check diagnose --node n2');
    expect(lines.at(-1)).toMatch(/^shop: aisbf-check .+, AISBF .+, exit code 1$/);
  });

  test('shows a count once, even if the first fact repeats it', () => {
    const evidence = { inside: { failed: 1, of: 1 }, outside: { failed: 0, of: 0 }, facts: ['1 of 1 tests fails', 'n2: refused'] };
    const text = linesOf([aFinding({ evidence })]).join('\n');
    expect(text.match(/1 of 1 /g)).toHaveLength(1);
    expect(text).toContain('evidence: 1 of 1 tests fails\nn2: refused');
  });

  test('has at most 12 lines, whatever the number and length of the findings', () => {
    const lines = linesOf(Array.from({ length: 30 }, (_, nth) => aFinding({ title: `finding\n${nth}` })));
    expect(lines).toHaveLength(12);
    expect(lines.filter((line) => line.startsWith('also error: finding'))).not.toEqual([]);
    expect(lines.some((line) => /^and \d+ more findings$/.test(line))).toBe(true);
  });

  test('begins with the headline if nothing failed', () => {
    const document = buildDocument(quiet, { findings: [], explained: new Set() }, options);
    expect(renderShort(quiet, document)).toMatch(/^PASS 1 test passed in 1 of 2 checks/);
  });
});

test('a cause comes before a finding that only says that a spec fails', () => {
  const findings = [aFinding({ id: 'spec-fails', title: 'Spec "a" fails' }), aFinding({ title: 'the cause' })];
  expect(linesOf(findings)).toEqual(
    expect.arrayContaining(['ERROR the cause', expect.stringMatching(/^also error: Spec "a" fails \| evidence: /)]),
  );
});
