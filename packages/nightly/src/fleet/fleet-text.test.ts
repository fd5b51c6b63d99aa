import { styleOf } from 'aisbf-check/commands';
import { expect, it } from 'vitest';
import type { ClusterRow, FleetDocument } from './fleet-document-schema.js';
import { fleetPage } from './fleet-page.js';
import { fleetText } from './fleet-text.js';

const row = (cluster: string, more: Partial<ClusterRow>): ClusterRow => ({
  ...{ cluster, labels: { region: 'eu' }, verdict: 'pass', reason: null, causes: [], at: '2026-12-22T02:00:00.000Z', record: null },
  ...more,
});

const textOf = (clusters: readonly ClusterRow[]): string => {
  const document: FleetDocument = { version: 1, fleet: 'shops', verdict: 'pass', exitCode: 0, clusters, causes: [] };
  return fleetText(document, styleOf(false), 100);
};

it('shows differing labels as columns, and common labels in one line', () => {
  expect(textOf([row('a', { labels: { region: 'eu', stage: 'test' } }), row('b', { labels: { region: 'us', stage: 'test' } })])).toBe(
    `     result  region  causes
  a  PASS    eu
  b  PASS    us

  all: stage test

PASS  2 clusters: 2 passed; 0 causes
`,
  );
});

it('shows the day of stored runs where one is older', () => {
  expect(textOf([row('a', {}), row('b', { at: '2026-12-01T02:00:00.000Z' })])).toMatch(
    /^ +result +run of +causes\n +a +PASS +2026-12-22\n +b +PASS +2026-12-01\n/,
  );
});

it('says in one line why a cluster did not run', () => {
  const reason =
    'Failed to read the cluster file b.yaml: 2 problems. Please correct them.\n  b.yaml:1:1 nodes: this is missing\n  b.yaml:2:1 x';
  expect(textOf([row('b', { verdict: 'not-run', reason, at: null })])).toMatch(/^ +b +NOT RUN +b\.yaml:1:1 nodes: this is missing$/m);
});

it('the page shows control characters and bidirectional marks as escapes', async () => {
  const clusters = [row('a', { verdict: 'not-run', reason: 'bell\u0007 \u202eturned', at: null })];
  const page = await fleetPage({ version: 1, fleet: 'shops', verdict: 'pass', exitCode: 0, clusters, causes: [] });
  expect(page).toContain('\\u202eturned');
  expect(page).not.toMatch(/(?!\n)[\p{Cc}\p{Bidi_Control}]/u);
});
