import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { shareWithConfidenceInterval } from './flakiness.js';
import { historyOf } from './history.js';
import { historyText } from './history-text.js';
import type { RunFinding, RunSummary } from './run-summary.js';
import type { ClusterAndFilter } from './series.js';
import { HistoryStore } from './store.js';

const finding = (title: string, more: Partial<RunFinding> = {}): RunFinding => ({
  id: 'node-on-another-database',
  title,
  severity: 'error',
  fingerprint: title,
  isWaived: false,
  ...more,
});

const night = (day: number): string => `2026-12-${String(day).padStart(2, '0')}T02:00:00.000Z`;

/** Which findings a night has, which test cases fail in it, and whether it ran to its end. */
interface Night {
  readonly findings?: readonly RunFinding[];
  readonly failed?: readonly string[];
  readonly isWhole?: boolean;
  readonly allowed?: readonly string[];
  readonly subject?: Partial<ClusterAndFilter>;
}

const SHOP: ClusterAndFilter = { name: 'shop', addresses: ['10.0.0.10:80', '10.0.0.11:17765', '10.0.0.12:17765'], scope: '' };

const CASES = ['always', 'now-and-then', 'broken-once'];

function summary(day: number, { findings = [], failed = [], isWhole = true, allowed = [], subject = {} }: Night): RunSummary {
  const results = CASES.map((testCase) => ({ testCase, hasPassed: !failed.includes(testCase) }));
  const exitCode = findings.length === 0 ? 0 : 1;
  return { subject: { ...SHOP, ...subject }, at: night(day), exitCode, isWhole, allowed, findings, results };
}

describe('a history of nightly runs', () => {
  let store: HistoryStore;
  beforeEach(() => {
    store = new HistoryStore(':memory:');
  });
  afterEach(() => store[Symbol.dispose]());

  const add = (nights: readonly Night[]) => store.add(nights.map((one, at) => ({ file: `${at}.ndjson`, summary: summary(at + 1, one) })));
  const shown = () => historyOf(store, 'shop', night(1));

  it('a finding that is resolved and returns has two episodes', () => {
    const lost = [finding('n3 has no database')];
    add([{}, { findings: lost }, { findings: lost }, {}, {}, { findings: lost }]);
    expect(shown()?.episodes).toMatchObject([
      { title: 'n3 has no database', from: night(6), until: null, runs: 1, before: 1 },
      { title: 'n3 has no database', from: night(2), seen: night(3), until: night(4), runs: 2, before: 0 },
    ]);
    expect(historyText(shown() ?? expect.fail())).toContain(
      'REOPENED  error    n3 has no database  (seen in 1 run since 2026-12-06; it had been resolved once and came back)',
    );
  });

  it('a run that was cut off resolves nothing', () => {
    add([{ findings: [finding('n3 has no database')] }, { isWhole: false }]);
    expect(shown()?.episodes).toMatchObject([{ until: null, runs: 1 }]);
  });

  it('a run with fewer permissions resolves only findings that those permissions can detect', () => {
    const [spent, read] = [finding('beta is down'), finding('n3 has no database')];
    add([{ findings: [spent], allowed: ['spends'] }, { findings: [read] }, {}]);
    expect(shown()?.episodes).toMatchObject([
      { title: 'n3 has no database', until: night(3) },
      { title: 'beta is down', until: null },
    ]);
  });

  it('a narrowed run, a replay and a lab of the same name leave the findings of the whole cluster as they are', () => {
    const lost = [finding('n3 has no database')];
    const lab = { addresses: ['127.0.0.1:40123', '127.0.0.1:40124'] };
    add([
      { findings: lost },
      { subject: { scope: '--node n1' } },
      { findings: [finding('never seen')], subject: { scope: 'replay of shop.ndjson' } },
      { subject: lab },
    ]);
    expect(shown()).toMatchObject({ runs: 1, lastExitCode: 1, episodes: [{ title: 'n3 has no database', until: null }] });
    const others = ['shop at 127.0.0.1:40123', 'shop replay of shop.ndjson', 'shop --node n1'];
    expect(shown()?.others.map(({ id }) => id)).toEqual(others);
    expect(historyOf(store, others[0] ?? '', night(1))).toMatchObject({ runs: 1, episodes: [] });
  });

  it('a cluster keeps its identity when a node is added, moved or removed', () => {
    const lost = [finding('n3 has no database')];
    add([
      { findings: lost, subject: { addresses: ['10.0.0.11:17765', '10.0.0.12:17765'] } },
      { findings: lost, subject: { addresses: ['10.0.0.12:17765', '10.0.0.13:17765'] } },
      { findings: lost, subject: { addresses: ['10.0.0.13:17765'] } },
    ]);
    expect(shown()).toMatchObject({ runs: 3, others: [] });
  });

  it('a test case that keeps changing is flaky; one that failed for a while is not', () => {
    add([
      { failed: ['now-and-then'] },
      {},
      { failed: ['now-and-then', 'broken-once'] },
      { failed: ['broken-once'] },
      { failed: ['now-and-then'] },
      {},
    ]);
    expect(shown()?.flaky).toEqual([
      { testCase: 'now-and-then', runs: 6, failures: 3, changes: 5, lastPassed: night(6), lastFailed: night(5) },
    ]);
  });

  it('recognises an added record even after its run is forgotten', () => {
    add([{}, {}]);
    store.forget(night(2));
    expect([store.has('0.ndjson'), store.has('1.ndjson'), store.has('2.ndjson')]).toEqual([true, true, false]);
    expect([shown()?.runs, store.forget(night(2))]).toEqual([1, 0]);
  });

  it('forgets older runs and keeps newer ones', () => {
    add([{ findings: [finding('old')] }, {}, { findings: [finding('young')] }]);
    expect(store.forget(night(2))).toBe(1);
    expect(shown()?.episodes.map(({ title }) => title)).toEqual(['young']);
  });
});

it('a failure rate from few runs has a wide confidence interval', () => {
  // Wilson's interval, as in Newcombe (1998), table I: 0 of 20 and 15 of 148.
  expect(shareWithConfidenceInterval(0, 20).to).toBeCloseTo(0.1611, 3);
  expect([shareWithConfidenceInterval(15, 148).from, shareWithConfidenceInterval(15, 148).to].map((value) => value.toFixed(4))).toEqual([
    '0.0624',
    '0.1605',
  ]);
});
