import type { Finding, JudgedCase } from 'aisbf-check/runs';
import { xor } from 'es-toolkit';
import type { Scenario } from './scenario-file.js';

export interface SpecResult {
  readonly spec: string;
  /** The target: a node's id, `balancer` or `cluster`. */
  readonly on: string;
  readonly status: JudgedCase['result']['status'] | 'skipped-by-spec';
  readonly reason: string;
}

export function specResultsOf(cases: readonly JudgedCase[]): readonly SpecResult[] {
  return cases
    .filter(({ test }) => test.check === 'specs')
    .map(({ test, result: { status, code, reason } }) => {
      const { part = '', node, entry } = test;
      return { spec: part, on: node ?? entry ?? 'cluster', status: code === 'skipped-by-spec' ? code : status, reason };
    });
}

const describeResult = ({ spec, on, status, reason }: SpecResult): string => `"${spec}" on ${on} is ${status}: ${reason}`;

/** Lists the specs that do not pass in a healthy lab. All must, or their failure with a fault would prove nothing. */
export function healthyDifferences(results: readonly SpecResult[]): readonly string[] {
  const notPassed = results.filter(({ status }) => status !== 'pass' && status !== 'skipped-by-spec');
  return notPassed.map((result) => `expected a pass, but ${describeResult(result)}`);
}

/** The specs must fail where the scenario says, and nowhere else. */
export function failureDifferences({ fails }: Pick<Scenario, 'fails'>, results: readonly SpecResult[]): readonly string[] {
  const expected = fails.flatMap(({ spec, on, because }) => on.map((target) => ({ spec, on: target, because })));
  const hasSameSpecAndTarget = (left: Pick<SpecResult, 'spec' | 'on'>, right: typeof left) =>
    left.spec === right.spec && left.on === right.on;
  const missing = expected.flatMap((failure) => {
    const found = results.filter((result) => hasSameSpecAndTarget(result, failure));
    if (found.some(({ status, reason }) => status === 'fail' && reason.includes(failure.because))) return [];
    const actual = found.length === 0 ? `"${failure.spec}" does not run on ${failure.on}` : found.map(describeResult).join('; ');
    const withReason = failure.because === '' ? '' : ` with "${failure.because}"`;
    return [`expected a failure${withReason}, but ${actual}`];
  });
  const unexpected = results.filter(
    (result) => result.status === 'fail' && !expected.some((failure) => hasSameSpecAndTarget(result, failure)),
  );
  return [...missing, ...unexpected.map((result) => `expected no failure, but ${describeResult(result)}`)];
}

type ComparedFinding = Pick<Finding, 'id' | 'symptom' | 'layer' | 'fix' | 'culprits'>;

const FINDING_KEYS = ['id', 'symptom', 'layer', 'fix'] as const;

type ExpectedFinding = Scenario['finding'][number];

function describeFinding(finding: ExpectedFinding): string {
  const fields = FINDING_KEYS.filter((key) => finding[key] !== undefined).map((key) => `${key}: ${finding[key]}`);
  fields.push(`suspects: [${finding.suspects.join(', ')}]`);
  return `{ ${fields.join(', ')} }`;
}

export function toScenarioFinding({ id, symptom, layer, fix, culprits }: ComparedFinding): ExpectedFinding {
  const suspects = culprits.map(({ factor, level }) => `${factor} ${level}`);
  return { id, symptom: symptom ?? undefined, layer: layer ?? undefined, fix: fix ?? undefined, suspects };
}

/** Whether the findings agree in their suspects, and in every field that the expected finding specifies. */
function matches(expected: ExpectedFinding, found: ExpectedFinding): boolean {
  const hasSameFields = FINDING_KEYS.every((key) => expected[key] === undefined || expected[key] === found[key]);
  const hasSameSuspects = xor(expected.suspects, found.suspects).length === 0;
  return hasSameFields && hasSameSuspects;
}

export function findingDifferences(expected: readonly ExpectedFinding[], findings: readonly ComparedFinding[]): readonly string[] {
  const unmatched = findings.map(toScenarioFinding);
  const differences: string[] = [];
  for (const finding of expected) {
    const index = unmatched.findIndex((found) => matches(finding, found));
    if (index === -1) differences.push(`missing finding ${describeFinding(finding)}`);
    else unmatched.splice(index, 1);
  }
  return [...differences, ...unmatched.map((found) => `unexpected finding ${describeFinding(found)}`)];
}
