import type { Finding } from 'aisbf-check';
import { componentsOf } from '../../packages/lab/src/score/judge-component.js';
import type { Wanted, WantedFinding } from './wanted.js';

interface Told {
  readonly exitCode: number;
  readonly findings: readonly Finding[];
  readonly coverage: { readonly notCovered: readonly { readonly area: string }[] };
}

const componentOf = ({ culprits, layer }: Finding): string => componentsOf(culprits, layer).join(' and ');

function fieldsOf(finding: Finding, wanted: WantedFinding): readonly string[] {
  const { title, evidence, firstCheck } = finding;
  return [
    ...(['layer', 'fix', 'severity'] as const).flatMap((field) =>
      wanted[field]?.includes(finding[field] ?? '') === false ? `${field} is not ${wanted[field].join(' or ')}` : [],
    ),
    ...(wanted.says?.test([title, ...evidence.facts].join('\n')) === false ? [`does not say ${wanted.says.source}`] : []),
    ...(wanted.first?.test(firstCheck) === false ? [`first check lacks ${wanted.first.source}`] : []),
  ];
}

/** Where what was told departs from what an operator expects, field by field. */
export function departures({ exitCode, findings, coverage }: Told, wanted: Wanted): readonly string[] {
  const pairs = wanted.findings.map((one) => ({ one, found: findings.find((finding) => one.component.includes(componentOf(finding))) }));
  const guilty = new Set(wanted.findings.flatMap(({ component }) => component.flatMap((names) => names.split(' and '))));
  const others = findings.filter((finding) => !pairs.some(({ found }) => found === finding));
  const areas = coverage.notCovered.map(({ area }) => area).join('\n');
  return [
    ...(wanted.exit.includes(exitCode) ? [] : [`exit code is not ${wanted.exit.join(' or ')}`]),
    ...pairs.flatMap(({ one, found }) => (found !== undefined ? fieldsOf(found, one) : one.optional ? [] : `misses ${one.component[0]}`)),
    ...others.flatMap(({ id, culprits, layer }) => {
      const innocent = componentsOf(culprits, layer).filter((name) => !guilty.has(name));
      return innocent.length === 0 ? `also reports ${id}` : innocent.map((name) => `accuses ${name}`);
    }),
    ...findings.flatMap(({ title }) => wanted.never?.exec(title)?.[0] ?? []).map((words) => `says ${words}`),
    ...findings.flatMap(({ firstCheck }) => wanted.neverFirst?.exec(firstCheck)?.[0] ?? []).map((words) => `first check says ${words}`),
    ...(findings.length === 0 && wanted.notCovered?.test(areas) === false ? [`passes without a word on ${wanted.notCovered.source}`] : []),
  ];
}
