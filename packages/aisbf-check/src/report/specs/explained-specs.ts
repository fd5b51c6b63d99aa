import { uniq } from 'es-toolkit';
import type { Cause } from '../../diagnose/diagnosis.js';
import type { RunView } from '../../judge/run-view.js';
import type { Finding } from '../../model/finding.js';
import { casesBySpec, isSpecCase } from './spec-cases.js';

interface FindingsWithCauses {
  readonly findings: readonly Finding[];
  readonly causes: readonly Cause[];
}

/** Returns a copy of the diagnosis in which each finding lists the names of the specs whose failures it explains. */
export function withExplainedSpecs<T extends FindingsWithCauses>(diagnosis: T, view: RunView): T {
  const notPassed = casesBySpec(view).flatMap(({ spec, cases }) =>
    cases.filter((testCase) => isSpecCase(testCase) && testCase.verdict.status !== 'pass').map(({ id }) => [id, spec.name] as const),
  );
  if (notPassed.length === 0) return diagnosis;
  const specOfCase = new Map(notPassed);
  const extended = new Map<Finding, Finding>();
  for (const { finding, cells } of diagnosis.causes) {
    const specs = uniq(cells.flatMap((id) => specOfCase.get(id) ?? []));
    if (specs.length > 0) extended.set(finding, { ...finding, specs });
  }
  const extend = (finding: Finding): Finding => extended.get(finding) ?? finding;
  return {
    ...diagnosis,
    findings: diagnosis.findings.map(extend),
    causes: diagnosis.causes.map((cause) => ({ ...cause, finding: extend(cause.finding) })),
  };
}
