import { expect, test } from 'vitest';
import { answered } from '../../testing/checks/outcomes.js';
import { aCheck, aFinding, httpRequest, judged, observed, viewOf } from '../../testing/report/a-view.js';
import { shellQuote } from '../model/shell-quote.js';
import { buildDocument } from './build-document.js';
import { markdownText } from './markdown-text.js';
import { loadReporter, type ReportFormat } from './registry.js';
import { styleOf } from './style.js';
import { terminalText } from './terminal-text.js';

const [ESCAPE, BELL] = ['\u001b', '\u0007'];
/** Untrusted text in the response or name of a node. Once it is wrapped, one of its lines begins with a workflow command. */
const OTHERS = [
  `${ESCAPE}[31mred${ESCAPE}[0m${BELL}\u0000\u009b2J \u202eturned \uffff ]]> <b>bold</b> **md** [link](http://127.0.0.1/x) | \`id\` $(id) "it's" &amp; @here`,
  '::error::by a node',
  '##[warning]by a node',
  '::warning::by-a-node '.repeat(30),
].join('\n');

const testCase = { check: 'node-health', node: 'n2', part: OTHERS };
const view = viewOf(
  [judged(testCase, 'fail', OTHERS, ['http/n2']), judged({ check: 'latency', node: 'n2', identity: OTHERS }, 'unknown', OTHERS)],
  [{ ...observed(httpRequest('n2', { path: `/${OTHERS}` })), outcome: answered(500, { detail: OTHERS }) }],
);
const finding = aFinding({
  title: OTHERS,
  firstCheck: OTHERS,
  culprits: [{ factor: 'identity', level: OTHERS }],
  evidence: { inside: { failed: 2, of: 2 }, outside: { failed: 0, of: 2 }, facts: [OTHERS] },
});
const document = buildDocument(
  view,
  { findings: [finding], explained: new Set(), causes: [{ finding, cases: view.cases.map(({ id }) => id) }] },
  { checks: [aCheck('node-health'), aCheck('latency')], record: `reports/${OTHERS}.ndjson` },
);

const render = async (format: ReportFormat, color = false): Promise<string> =>
  (await loadReporter(format)).render({ view, document, causes: new Map() }, { color, all: true, width: 80 });

/** Line breaks and tabs are allowed. */
const CONTROLS = /(?![\n\t])\p{Cc}/u;

test.each(['text', 'short', 'github', 'junit', 'markdown', 'timing', 'html'] as const)(
  'in the format %s nothing that others wrote controls a terminal',
  async (format) => {
    expect(await render(format)).not.toMatch(CONTROLS);
  },
);

test.each(['text', 'short'] as const)('in the format %s no line is a workflow command', async (format) => {
  expect(await render(format)).not.toMatch(/^\s*::|##\[/m);
});

test('GitHub annotations contain only our own workflow commands', async () => {
  const lines = (await render('github')).trimEnd().split('\n');
  expect(lines.map((line) => line.slice(0, 14))).toEqual(['::error title=']);
});

test('coloured text keeps only our own colour codes', async () => {
  const coloured = await render('text', true);
  expect(coloured).toContain(`${ESCAPE}[1m`);
  expect(coloured).toContain('[31mred');
  expect(coloured).not.toContain(`${ESCAPE}[31mred`);
  expect(coloured.replaceAll(new RegExp(`${ESCAPE}\\[\\d+m`, 'g'), '')).toBe(await render('text'));
  const style = styleOf(true);
  expect(terminalText(style.red(`a ${style.bold('b')}${ESCAPE}[2J`))).toBe(`${ESCAPE}[31ma ${ESCAPE}[1mb${ESCAPE}[22m[2J${ESCAPE}[39m`);
});

test('the HTML page shows control characters and bidirectional marks as escapes', async () => {
  const page = await render('html');
  expect(page).toContain('\\u0007\\u0000\\u009b2J \\u202eturned');
  expect(page).not.toMatch(/\p{Bidi_Control}/u);
});

test('JUnit XML contains only valid XML characters', async () => {
  expect(await render('junit')).toMatch(/^[\t\n\r\u{20}-\u{d7ff}\u{e000}-\u{fffd}\u{10000}-\u{10ffff}]*$/u);
});

test('text for Markdown has no unescaped special character', () => {
  expect(markdownText('**a** [b](c) <d> `e` | @f\n# g')).toBe('\\*\\*a\\*\\* \\[b\\]\\(c\\) \\<d\\> \\`e\\` \\| @\u200bf \\# g');
});

test('a quoted shell word is displayed unchanged, whatever it contains', () => {
  expect(shellQuote('$(id) `id` "x"')).toBe('\'$(id) `id` "x"\'');
  expect(shellQuote(`it's${BELL}\n\\ \u202e`)).toBe(String.raw`"$(printf %b 'it'\''s\0007\n\\ \0342\0200\0256')"`);
});
