import { expect, test } from 'vitest';
import { aCheck, aFinding, CANARY, httpRequest, judged, observed, viewOf } from '../../testing/report/a-view.js';
import { buildDocument } from './build-document.js';
import { loadReporter, reportFormats } from './registry.js';

const view = viewOf([judged({ check: 'node-health', node: 'n2' }, 'fail', 'silent', ['http/n2'])], [observed(httpRequest('n2'))]);
const document = buildDocument(
  view,
  { findings: [aFinding()], explained: new Set() },
  { checks: [aCheck('node-health')], record: 'reports/shop.ndjson' },
);
const assessment = { view, document, causes: new Map() };

test.each(reportFormats)('%s has the id under which it is registered, names the cause and holds no secret', async (format) => {
  const reporter = await loadReporter(format);
  const text = await reporter.render(assessment, { color: false, all: true });
  expect(reporter.id).toBe(format);
  expect(text).toContain('n2 does not answer');
  expect(text).not.toContain(CANARY);
  expect(text).not.toContain('\u001b[');
});
