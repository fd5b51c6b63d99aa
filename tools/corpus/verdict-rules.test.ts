import { allChecks, assessOnItsDay } from 'aisbf-check/runs';
import { expect, it } from 'vitest';
import { stored } from '../../packages/aisbf-check/testing/stored/records.js';
import { brokenVerdictRules } from './verdict-rules.js';

const actual = assessOnItsDay(stored('provider-down-covered@alpha'), allChecks);
const { document } = actual;

it('accepts what the diagnosis says', () => {
  expect(brokenVerdictRules(actual)).toEqual([]);
});

it('rejects exit code 0 if a declared route failed or was skipped', () => {
  const broken = brokenVerdictRules({ ...actual, document: { ...document, exitCode: 0 } });
  expect(broken).toContainEqual(expect.stringMatching(/^exit code 0, but route-matrix of/));
});

it('rejects failed probes that nothing reports', () => {
  const broken = brokenVerdictRules({ ...actual, causes: new Map(), document: { ...document, findings: [] } });
  expect(broken).toEqual([expect.stringMatching(/failed probes belong to no finding/)]);
});

it('rejects "run it again" for a result that time does not change', () => {
  const inconclusive = [{ check: 'streaming', testCases: 1, reason: 'it would do harm', hint: 'Run it again.' }];
  expect(brokenVerdictRules({ ...actual, document: { ...document, inconclusive } })).toEqual([expect.stringContaining('streaming')]);
});
