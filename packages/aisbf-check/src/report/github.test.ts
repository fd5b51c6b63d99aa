import { expect, test } from 'vitest';
import { aCheck, aFinding, CANARY, judged, viewOf } from '../../testing/report/a-view.js';
import { buildDocument } from './build-document.js';
import { githubReporter } from './github.js';

const view = viewOf([judged({ check: 'node-health', node: 'n2' }, 'fail', 'silent')]);
const options = { checks: [aCheck('node-health')], record: null };
const render = (findings: Parameters<typeof buildDocument>[1]['findings'], of = view): string =>
  githubReporter.render({ view: of, document: buildDocument(of, { findings, explained: new Set() }, options), causes: new Map() });

/** A workflow command as the runner reads it. */
function read(line: string): { readonly level: string; readonly title: string; readonly message: readonly string[] } {
  const [, level = '', title = '', message = ''] = /^::(\w+) title=([^:,]*)::(.*)$/.exec(line) ?? [];
  return { level, title: decodeURIComponent(title), message: decodeURIComponent(message).split('\n') };
}

test('one annotation for each finding, with cause, evidence, first check and next command', () => {
  const lines = render([aFinding(), aFinding({ severity: 'warning', title: 'the certificate of n1 expires soon' })]).split('\n');
  expect(lines).toHaveLength(3);
  expect(read(lines[0] ?? '')).toEqual({
    level: 'error',
    title: 'n2 does not answer',
    message: [
      'n2 does not answer',
      '2 tests fail on n2 and pass on n1 and n3',
      'connection refused on every attempt',
      'cluster: shop',
      'first check: Look whether the process runs on n2.',
      'next: aisbf-check diagnose --node n2',
    ],
  });
  expect(read(lines[1] ?? '')).toMatchObject({ level: 'warning', title: 'the certificate of n1 expires soon' });
});

test('text from a node cannot end a line, a title or a command', () => {
  const title = '100%25 of a, b::error::c\r\n::add-mask::x';
  const text = render([aFinding({ title })]);
  expect(text.match(/\n/g)).toHaveLength(1);
  expect(text).toMatch(/^::error title=100%2525 of a%2C b%3A%3Aerror%3A%3Ac %3A%3Aadd-mask%3A%3Ax::100%2525 of a, b::error::c /);
});

test('a waived finding gets no annotation', () => {
  const passed = viewOf([judged({ check: 'node-health', node: 'n1' }, 'pass', 'healthy')]);
  expect(render([aFinding({ waived: { reason: 'known', expires: '2030-01-01' } })], passed)).toBe('');
});

test('a run that is inconclusive says which check has no result', () => {
  const open = viewOf([judged({ check: 'node-health', node: 'n2' }, 'unknown', 'no telling')]);
  expect(read(render([], open).trimEnd())).toMatchObject({ level: 'error', title: 'aisbf-check of shop is inconclusive' });
});

test('holds no secret', () => {
  expect(render([aFinding()])).not.toContain(CANARY);
});
