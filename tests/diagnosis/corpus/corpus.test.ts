import { join } from 'node:path';
import { once } from 'es-toolkit';
import { describe, expect, it } from 'vitest';
import { catalogue } from '../../../packages/aisbf-check/src/diagnose/findings/catalogue.js';
import { scenarios } from '../../../packages/aisbf-check/testing/stored/scenarios/all.js';
import { chooseRecords } from '../../../tools/corpus/choose.js';
import { differenceOf, differenceText } from '../../../tools/corpus/difference.js';
import { judgeText } from '../../../tools/corpus/judge-text.js';
import { PLANTED_KINDS } from '../../../tools/corpus/planted-blame.js';
import { hasCurrentProbes } from '../../../tools/corpus/probe-revision.js';
import { readPacks } from '../../../tools/corpus/store.js';
import { countUnrelated, isInLimitedHalf } from '../../../tools/corpus/unrelated-differences.js';
import { CURRENT_PACK, plannedRecords } from '../../../tools/record-current/plan.js';

// These tests are in one file, because another file may run in another process and judge each record again.
const records = readPacks(join(import.meta.dirname, '../../../fixtures/corpus')).flatMap((pack) =>
  chooseRecords([pack], []).map(({ name, text, faults, wanted }) => ({
    pack: pack.name,
    name,
    wanted,
    isCurrent: hasCurrentProbes(text),
    expected: pack.expected.get(name) ?? expect.unreachable(),
    judged: once(() => judgeText(text, faults, wanted)),
  })),
);
const titled = (some: typeof records) => some.map((record) => [`${record.pack}/${record.name}`, record] as const);

it.for(titled(records))('the record %s gives the expected findings', ([, { name, expected, judged }]) => {
  const difference = differenceOf(name, expected, judged());
  expect(difference && differenceText(difference), 'If that is wanted, run `npm run update -- snapshots`').toBeUndefined();
});

it("the current pack has a run of today's probes for each native fault, and for each symptom with README's file", () => {
  const recorded = records.filter(({ pack, isCurrent }) => pack === CURRENT_PACK && isCurrent).map(({ name }) => name);
  const planned = plannedRecords().map(({ name }) => name);
  expect(recorded.toSorted(), 'Please run `npm run update -- current-records`').toEqual(planned.toSorted());
});

it('a record of earlier probes does not count as current', () => {
  expect(records.find(({ name }) => name === 'healthy-lab@revision-1')?.isCurrent).toBe(false);
});

describe('the lookalikes', () => {
  const lookalikes = records.filter(({ pack }) => pack === 'lookalikes');

  it('each have a false cause that no title may state', () => {
    expect(lookalikes.length).toBeGreaterThanOrEqual(30);
    expect(lookalikes.filter(({ wanted }) => wanted?.never === undefined).map(({ name }) => name)).toEqual([]);
  });

  it.for(titled(lookalikes))('%s gets neither its false cause nor an innocent suspect', ([, { judged }]) => {
    expect(judged().wrong.filter((line) => /^((first check )?says|accuses) /.test(line))).toEqual([]);
  });
});

it.each(PLANTED_KINDS)('the verifier rejects at least 95 in 100 claims that blame an innocent %s', (kind) => {
  const planted = records.flatMap(({ judged }) => judged().planted ?? []).filter((blame) => blame.kind === kind);
  expect(planted.filter(({ isRejected }) => isRejected).length / planted.length).toBeGreaterThanOrEqual(0.95);
});

describe('the comparison', () => {
  it("shows the error text or Location of each failed test in the first 25 lines of that test's finding", () => {
    const errors = records.flatMap(({ name, judged }) => (judged().quoted ?? []).map((error) => ({ name, ...error })));
    expect(errors.filter(({ state }) => state === 'missing')).toEqual([]);
    // The exemptions must stay exceptions.
    expect(errors.filter(({ state }) => state === 'shown').length / errors.length).toBeGreaterThan(0.8);
  });

  it('shows fewer than 5 in 100 differences that have nothing to do with a single fault', () => {
    const { unrelated, of } = countUnrelated(new Map(records.map(({ name, judged }) => [name, judged()])), isInLimitedHalf);
    expect(unrelated / of).toBeLessThan(0.05);
  });
});

// Those of merged records are shown in claims-across.test.ts and merge-records.test.ts, those of specs in tests/runner/specs,
// those of `gate --against` in changes/against, that of a DNS name in tests/cli/dns-nodes.test.ts,
// and that of the dashboard in tests/diagnosis/specs-alone.nightly.test.ts.
const SHOWN_ELSEWHERE =
  /^(?:failures-correlate-with-.*|requests-fail|everything-fails|unattributed|waiver-.*|coverage-too-small|vantage-cannot-reach|shard-fails|spec-fails.*|spec-unclear|configuration-differs|environments-share-store|comparison-incomplete|nodes-missing|dashboard-on-another-database)$/;

const idIn = (line: string) => line.split(/[:,]/)[0];

it.each(catalogue.map(({ id }) => id).filter((id) => !SHOWN_ELSEWHERE.test(id)))('the finding %s is detected in a run', (id) => {
  // The expectations only select the run. Its findings come from today's diagnosis.
  const record = records.find(({ expected }) => expected.says.map(idIn).includes(id));
  const scenario = scenarios.find(({ says }) => idIn(says) === id);
  const found = record?.judged().says.map(idIn) ?? scenario?.run().findings.map((finding) => finding.id) ?? [];
  expect(found).toContain(id);
});
