import { expect, test } from 'vitest';
import { aCheck, aFinding, judged, viewOf } from '../../testing/report/a-view.js';
import { buildDocument } from './build-document.js';
import { documentSchema } from './document-schema.js';
import { renderMarkdown } from './markdown.js';
import { renderShort } from './short.js';
import { renderTerminal } from './terminal.js';

const options = { checks: [aCheck('node-health')], record: null };
const whole = viewOf([
  judged({ check: 'node-health', node: 'n1' }, 'fail', 'refused'),
  judged({ check: 'node-health', node: 'n2' }, 'not-evaluated', 'the run ended before it was asked'),
]);
const { ended: _, ...record } = whole.record;
const cut = { ...whole, record };
const documentOf = (view: typeof whole) => buildDocument(view, { findings: [aFinding()], explained: new Set() }, options);

const SAID = 'The run record is incomplete: the run was killed. 1 of 2 tests has no result.';

test('every report of a truncated record says so first, even if a failure was found', () => {
  const document = documentOf(cut);
  expect(renderTerminal(cut, document, { color: false, width: 120 }).split('\n')[0]).toBe(`TRUNCATED  ${SAID}`);
  expect(renderShort(cut, document).split('\n')[0]).toBe(`TRUNCATED ${SAID}`);
  expect(renderMarkdown(cut, document).split('\n')[2]).toBe(`**${SAID}**`);
  expect(documentSchema.parse(document).truncated).toBe(true);
});

test('the report of a complete record does not mention truncation', () => {
  expect('truncated' in documentOf(whole)).toBe(false);
  expect(renderTerminal(whole, documentOf(whole), { color: false })).not.toContain('TRUNCATED');
});

test('a run that was killed before it had a plan says that nothing was judged', () => {
  const { planned: _planned, ...unplanned } = record;
  const view = { ...cut, record: unplanned, cases: [] };
  expect(renderShort(view, documentOf(view))).toContain('killed as it started. Nothing was judged.');
});
