import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { allChecks } from '../../checks/registry.js';
import { applyBaseline } from '../../diagnose/policy/baseline.js';
import type { Finding } from '../../model/finding.js';
import { readRecord } from '../../record/reader.js';
import { type Assessment, assess } from '../../run/assess.js';
import { compareRuns } from './compare-runs.js';
import { comparisonText } from './comparison-text.js';

const now = new Date('2026-12-21T00:00:00Z');
const records = join(import.meta.dirname, '../../../../../fixtures/records');
const judged = async (name: string) => assess(await readRecord(join(records, name)), allChecks, { now });

let healthy: Assessment;
let failing: Assessment;
beforeAll(async () => {
  healthy = await judged('0.99.87-healthy.ndjson');
  failing = await judged('0.99.87-n3-on-another-database.ndjson');
});

describe('two runs', () => {
  it('reports a new failure as a new finding with newly failing test cases', () => {
    const { added, ongoing, resolved, changed } = compareRuns(healthy, failing);
    expect([added.map(({ id }) => id), ongoing, resolved]).toEqual([['node-on-another-database'], [], []]);
    expect(changed.filter(({ after }) => after === 'fail')).toHaveLength(13);
    expect(comparisonText(compareRuns(healthy, failing))).toMatch(
      /^NEW +error +n3 does not use the shared database\nnewly failing: 13 tests; passing again: 0\n/,
    );
  });

  it('reports a failure that is gone as resolved', () => {
    const { added, resolved } = compareRuns(failing, healthy);
    expect([added, resolved.map(({ id }) => id)]).toEqual([[], ['node-on-another-database']]);
  });

  it('reports only ongoing findings when a run is compared with itself', () => {
    expect(compareRuns(failing, failing)).toMatchObject({
      added: [],
      ongoing: [{ id: 'node-on-another-database' }],
      resolved: [],
      changed: [],
    });
  });
});

describe('a baseline', () => {
  const known = (): readonly Finding[] => failing.document.findings;
  const exitCodeWith = async (findings: readonly Finding[]) => {
    const record = await readRecord(join(records, '0.99.87-n3-on-another-database.ndjson'));
    return assess(record, allChecks, { now, baseline: { name: 'night.ndjson', findings } }).document.exitCode;
  };

  it('a known finding fails nothing and stays listed; without it the run fails', async () => {
    expect(await exitCodeWith(known())).toBe(0);
    expect(await exitCodeWith([])).toBe(1);
    expect(applyBaseline(known(), { name: 'night.ndjson', findings: known() }, now)).toMatchObject([
      { waived: { baseline: 'night.ndjson' } },
    ]);
  });

  it('a known finding is new if it now makes another spec fail', () => {
    const explaining = (...specs: string[]) => known().map((finding) => ({ ...finding, specs }));
    const baseline = { name: 'night.ndjson', findings: explaining('login', 'search') };
    expect(applyBaseline(explaining('login', 'checkout'), baseline, now)).toMatchObject([{ waived: null }]);
    expect(applyBaseline(explaining('login'), baseline, now)).toMatchObject([{ waived: { baseline: 'night.ndjson' } }]);
  });

  it('a finding is new if it became more severe or concerns another node', () => {
    const warnings = known().map((finding) => ({ ...finding, severity: 'warning' as const }));
    const ofOthers = known().map((finding) => ({ ...finding, culprits: [{ factor: 'node' as const, level: 'n2' }] }));
    for (const findings of [warnings, ofOthers]) expect(applyBaseline(known(), { name: 'night.ndjson', findings }, now)).toEqual(known());
  });
});
