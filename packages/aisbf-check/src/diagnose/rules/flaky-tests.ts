import { uniq, uniqBy } from 'es-toolkit';
import { failedOnlyByTiming } from '../../judge/observer/timing-failures.js';
import { casesOfCheck, casesWithIds, dataNumber, mapByKnownKey, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { FactorName, Suspect } from '../../model/finding.js';
import { makeClaim } from '../claims/make-claim.js';
import { involvesSuspects } from '../facts/factors.js';
import { wholeClusterSuspect } from '../facts/suspects.js';
import { joinAllNames } from '../phrases/suspect-names.js';
import type { Claim } from '../rule.js';

const MIN_FLAKY_TESTS = 4;

const COMPONENT_KINDS: readonly { readonly factor: FactorName; readonly namesIn: (judged: JudgedCase) => readonly string[] }[] = [
  { factor: 'node', namesIn: ({ test }) => (test.node === undefined ? [] : [test.node]) },
  { factor: 'entry', namesIn: ({ test }) => (test.entry === 'balancer' ? ['balancer'] : []) },
  { factor: 'provider', namesIn: providersOf },
  { factor: 'route', namesIn: ({ test }) => (test.route === undefined ? [] : [test.route]) },
  { factor: 'identity', namesIn: ({ test }) => (test.identity === undefined ? [] : [test.identity]) },
];

function sharedComponents(flaky: readonly JudgedCase[], all: readonly JudgedCase[]): readonly Suspect[] {
  return COMPONENT_KINDS.flatMap(({ factor, namesIn }) => {
    const isInEvery = (cases: readonly JudgedCase[], name: string): boolean => cases.every((judged) => namesIn(judged).includes(name));
    return uniq(flaky.flatMap(namesIn))
      .filter((name) => isInEvery(flaky, name) && !isInEvery(all, name))
      .map((name) => ({ factor, level: name }));
  });
}

/** True if the test case exceeded its latency limit only by the time that this process (the `observer`) spent waiting for a CPU. */
function isLateFromLocalCpuLoad({ record }: RunView, judged: JudgedCase): boolean {
  const limitMs = dataNumber(judged, 'max');
  const cpuWaitShare = record.ended?.observer?.waitingShare ?? 0;
  const correctedMs = dataNumber(judged, 'ms') * (1 - cpuWaitShare);
  return limitMs > 0 && correctedMs <= limitMs;
}

const isLateFromSlowComponent = (judged: JudgedCase, slownessClaims: readonly Claim[]): boolean =>
  dataNumber(judged, 'max') > 0 && slownessClaims.some(({ finding }) => involvesSuspects(judged, finding.culprits));

function claimFor(view: RunView, check: string, flaky: readonly JudgedCase[]): Claim {
  const shared = sharedComponents(flaky, casesOfCheck(view, check));
  const names = shared.map(({ factor, level }) => (factor === 'entry' ? 'the balancer' : `${factor} ${level}`));
  return makeClaim('flaky-tests', {
    finding: { id: 'tests-flaky', values: { count: flaky.length, check } },
    suspects: shared.length === 0 ? [wholeClusterSuspect] : shared,
    attribution: shared.length === 0 ? 'unattributed' : 'ambiguous',
    facts: [
      shared.length === 0 ? 'they share no node, provider, route or identity' : `all of them share ${joinAllNames(names)}`,
      ...flaky.slice(0, 1).map(({ id, result }) => `${id}: ${result.reason}`),
    ],
    next: `aisbf-check explain ${check}`,
    explains: flaky,
  });
}

export function claimsForFlakyTests(view: RunView, otherClaims: readonly Claim[]): readonly Claim[] {
  if (view.vantages !== undefined) {
    const claims = view.vantages.flatMap((vantage) => claimsForFlakyTests(vantage, otherClaims));
    return uniqBy(claims, ({ finding }) => JSON.stringify(finding.culprits));
  }
  const explained = new Set(otherClaims.flatMap(({ explains }) => explains));
  const slownessClaims = otherClaims.filter(({ explains }) => casesWithIds(view, explains).some(failedOnlyByTiming));
  const flaky = view.cases.filter(
    (judged) =>
      judged.result.flaky === true &&
      !explained.has(judged.id) &&
      !isLateFromLocalCpuLoad(view, judged) &&
      !isLateFromSlowComponent(judged, slownessClaims),
  );
  const flakyByCheck = [...mapByKnownKey(flaky, ({ test }) => test.check)];
  return flakyByCheck.filter(([, cases]) => cases.length >= MIN_FLAKY_TESTS).map(([check, cases]) => claimFor(view, check, cases));
}
