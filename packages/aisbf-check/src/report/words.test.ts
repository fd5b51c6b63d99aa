import { expect, test } from 'vitest';
import { aFinding, viewOf } from '../../testing/report/a-view.js';
import type { Finding } from '../model/finding.js';
import { buildDocument } from './build-document.js';
import { renderFinding } from './finding-text.js';
import { htmlReporter } from './html/page.js';
import { junitReporter } from './junit.js';
import { markdownReporter } from './markdown.js';
import type { Reporter } from './reporter.js';
import { styleOf } from './style.js';
import { textReporter } from './terminal.js';
import { layerText } from './words.js';

const PROVIDER_DOWN = aFinding({ layer: 'provider', fix: 'route-policy' });

test.each<Reporter>([textReporter, markdownReporter, htmlReporter, junitReporter])(
  '$id says the fix once, with the layer',
  async (reporter) => {
    const view = viewOf([]);
    const document = buildDocument(view, { findings: [PROVIDER_DOWN], explained: new Set() }, { checks: [], record: null });
    const text = await reporter.render({ view, document, causes: new Map() }, { color: false, all: false });
    expect(text).toMatch(/layer.+provider \(fix: route policy\)/);
    expect(text.match(/\bfix\b/g)).toHaveLength(1);
  },
);

test('a brief finding has that line only if route policy is to change', () => {
  const brief = (finding: Finding) => renderFinding(finding, { style: styleOf(false), width: 100, brief: true });
  expect(brief(PROVIDER_DOWN)).toContain('fix: route policy');
  expect(brief(aFinding({ fix: 'infrastructure' }))).not.toContain('fix');
});

test('a finding may lack its layer, its fix or both', () => {
  expect(layerText({ layer: null, fix: 'credentials' })).toBe('unknown (fix: credentials)');
  expect(layerText({ layer: 'node', fix: null })).toBe('node');
  expect(layerText({ layer: null, fix: null })).toBe('');
});
