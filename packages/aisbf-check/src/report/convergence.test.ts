import { describe, expect, test } from 'vitest';
import { aCheck, judged, viewOf } from '../../testing/report/a-view.js';
import type { JudgedCase } from '../judge/run-view.js';
import type { Json } from '../model/test-result.js';
import { buildDocument } from './build-document.js';
import { documentSchema } from './document-schema.js';
import { renderMarkdown } from './markdown.js';
import { renderTerminal } from './terminal.js';

const shown = (node: string, ...ms: readonly (number | null)[]): JudgedCase => {
  const testCase = judged({ check: 'revocation', node }, ms.includes(null) ? 'fail' : 'pass', 'as it is');
  const changes: Json = ms.map((shownMs, index) => ({ change: ['added', 'deleted'][index] ?? '', shownMs }));
  return { ...testCase, result: { ...testCase.result, data: { withinMs: 5000, changes } } };
};

const health = judged({ check: 'node-health', node: 'n1' }, 'pass', 'it answers');
const options = { checks: [aCheck('revocation'), aCheck('node-health')], record: null };
const diagnosis = { findings: [], explained: new Set<string>() };
const view = viewOf([health, shown('n1', 12, 8), shown('n2', 40, null)]);
const document = buildDocument(view, diagnosis, options);

describe('the convergence time of each change on each node', () => {
  test('is a table in the terminal and in Markdown', () => {
    const terminal = renderTerminal(view, document, { color: false, all: true });
    expect(terminal).toContain('revocation: time until each node showed each change (5 s are allowed)');
    expect(terminal).toMatch(/^ {11}n1 {5}n2\n {2}added {4}12 ms {2}40 ms\n {2}deleted {2}8 ms {3}–$/m);
    expect(renderMarkdown(view, document)).toContain(
      '| change | n1 | n2 |\n| --- | --- | --- |\n| added | 12 ms | 40 ms |\n| deleted | 8 ms | – |',
    );
  });

  test('is part of the document, which matches its schema', () => {
    expect(document.convergence).toEqual([
      {
        check: 'revocation',
        withinMs: 5000,
        changes: [
          { change: 'added', nodes: { n1: 12, n2: 40 } },
          { change: 'deleted', nodes: { n1: 8, n2: null } },
        ],
      },
    ]);
    expect(documentSchema.safeParse(document).success).toBe(true);
  });

  test('is omitted if nothing was changed', () => {
    const without = viewOf([health]);
    expect(buildDocument(without, diagnosis, options)).not.toHaveProperty('convergence');
    expect(renderTerminal(without, buildDocument(without, diagnosis, options), { color: false, all: true })).not.toContain(
      'from each change',
    );
  });
});
