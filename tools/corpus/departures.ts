import type { Finding } from 'aisbf-check';
import { fingerprintOf } from 'aisbf-check/runs';
import { componentsOf } from '../score/judge-component.js';
import type { Wanted, WantedFinding } from './wanted.js';

interface Report {
  readonly exitCode: number;
  readonly findings: readonly Finding[];
  readonly differences?: readonly { readonly finding: string | null }[];
  readonly coverage: { readonly notCovered: readonly { readonly area: string }[] };
}

const componentOf = ({ culprits, layer }: Finding): string => componentsOf(culprits, layer).join(' and ');

function fieldMismatches(finding: Finding, wanted: WantedFinding, differences: Report['differences'] = []): readonly string[] {
  const { title, evidence, firstCheck } = finding;
  const compared = differences
    .filter((difference) => difference.finding === fingerprintOf(finding))
    .map((difference) => JSON.stringify(difference));
  return [
    ...(['layer', 'fix', 'severity'] as const).flatMap((field) =>
      wanted[field]?.includes(finding[field] ?? '') === false ? `${field} is not ${wanted[field].join(' or ')}` : [],
    ),
    ...(wanted.says?.test([title, ...evidence.facts, ...compared].join('\n')) === false ? [`does not say ${wanted.says.source}`] : []),
    ...(wanted.first?.test(firstCheck) === false ? [`first check lacks ${wanted.first.source}`] : []),
  ];
}

/** Compares the report of a run with the model-labelled expectation for its record, and returns one line for each mismatch. */
export function departures({ exitCode, findings, differences, coverage }: Report, wanted: Wanted): readonly string[] {
  const pairs = wanted.findings.map((expected) => ({
    expected,
    found: findings.find((finding) => expected.component.includes(componentOf(finding))),
  }));
  const faulty = new Set(wanted.findings.flatMap(({ component }) => component.flatMap((names) => names.split(' and '))));
  const others = findings.filter((finding) => !pairs.some(({ found }) => found === finding));
  const areas = coverage.notCovered.map(({ area }) => area).join('\n');
  return [
    ...(wanted.exit.includes(exitCode) ? [] : [`exit code is not ${wanted.exit.join(' or ')}`]),
    ...pairs.flatMap(({ expected, found }) => {
      if (found !== undefined) return fieldMismatches(found, expected, differences);
      return expected.optional ? [] : `misses ${expected.component[0]}`;
    }),
    ...others.flatMap(({ id, culprits, layer }) => {
      const innocent = componentsOf(culprits, layer).filter((name) => !faulty.has(name));
      return innocent.length === 0 ? `also reports ${id}` : innocent.map((name) => `accuses ${name}`);
    }),
    ...findings.flatMap(({ title }) => wanted.never?.exec(title)?.[0] ?? []).map((words) => `says ${words}`),
    ...findings.flatMap(({ firstCheck }) => wanted.neverFirst?.exec(firstCheck)?.[0] ?? []).map((words) => `first check says ${words}`),
    ...(findings.length === 0 && wanted.notCovered?.test(areas) === false ? [`passes without a word on ${wanted.notCovered.source}`] : []),
  ];
}
