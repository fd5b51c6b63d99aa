import type { Finding } from 'aisbf-check';
import { allChecks, assessOnItsDay } from 'aisbf-check/runs';
import { expect, it } from 'vitest';
import { stored } from '../../packages/aisbf-check/testing/stored/records.js';
import { brokenFindingRules } from './finding-rules.js';

// One node returns the bare HTTP 500 for every chat.
const actual = assessOnItsDay(stored('node-errors@aisbf-1'), allChecks);
const { document } = actual;

function brokenWith(change: Partial<Finding>): readonly string[] {
  const findings = document.findings.map((finding) => ({ ...finding, ...change }));
  const causes = new Map([...actual.causes.keys()].map((id) => [id, findings]));
  return brokenFindingRules({ ...actual, causes, document: { ...document, findings } });
}

it('accepts what the diagnosis says', () => {
  expect(brokenFindingRules(actual)).toEqual([]);
});

it.each<[string, Partial<Finding>]>([
  ['from a correlation', { id: 'failures-correlate-with-route', fix: 'route-policy' }],
  ['although nodes differ', { fix: 'route-policy' }],
  ['from a bare HTTP 500', { fix: 'credentials' }],
  ['blames the network', { layer: 'network' }],
  ['without a check', { likely: [{ cause: 'A guess', check: '' }] }],
  [
    'the same requests',
    { evidence: { inside: { failed: 1, of: 1 }, outside: { failed: 1, of: 2 }, facts: ['1 test fails on n2 and passes on n1'] } },
  ],
  ['every other request', { pattern: 'slow' }],
  ['the same diagnosis', { next: 'aisbf-check diagnose --all' }],
])('rejects a finding for: %s', (mistake, change) => {
  expect(brokenWith(change)).toContainEqual(expect.stringContaining(mistake));
});

it.each([
  ['hung-node-stays-in-balancer', 'requests through the balancer succeed'],
  ['access-proxy-wants-a-header', 'every request under /api/v1 fails; other requests pass'],
  ['token-lacks-mcp-scope', '3 tests fail as alice and pass as other identities'],
])('the record %s does not allow "%s"', (name, fact) => {
  const run = assessOnItsDay(stored(name), allChecks);
  const findings = run.document.findings.map((finding) => ({ ...finding, evidence: { ...finding.evidence, facts: [fact] } }));
  expect(brokenFindingRules({ ...run, document: { ...run.document, findings } })).toEqual([expect.stringMatching(/succeed|pass/)]);
});

it('rejects a finding that comes twice', () => {
  const findings = [...document.findings, ...document.findings];
  expect(brokenFindingRules({ ...actual, document: { ...document, findings } })).toEqual([expect.stringContaining('comes twice')]);
});
