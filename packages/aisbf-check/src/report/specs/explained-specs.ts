import { uniq } from 'es-toolkit';
import type { Cause } from '../../diagnose/diagnosis.js';
import type { RunView } from '../../judge/run-view.js';
import type { Finding } from '../../model/finding.js';
import { casesBySpec, hasSpecResult } from './spec-cases.js';

interface FindingsWithCauses {
  readonly findings: readonly Finding[];
  readonly causes: readonly Cause[];
}

export function withExplainedSpecs<T extends FindingsWithCauses>(diagnosis: T, view: RunView): T {
  const specNameByCase = new Map<string, string>();
  for (const { spec, cases } of casesBySpec(view)) {
    const notPassed = cases.filter(hasSpecResult).filter(({ result }) => result.status !== 'pass');
    for (const { id } of notPassed) specNameByCase.set(id, spec.name);
  }
  if (specNameByCase.size === 0) return diagnosis;
  const namesAsDeclared = uniq([...specNameByCase.values()]);
  const findingsWithSpecs = new Map<Finding, Finding>();
  for (const { finding, cases } of diagnosis.causes) {
    const explained = new Set(cases.map((id) => specNameByCase.get(id)));
    const specs = namesAsDeclared.filter((name) => explained.has(name));
    if (specs.length > 0) findingsWithSpecs.set(finding, { ...finding, specs });
  }
  const withSpecs = (finding: Finding): Finding => findingsWithSpecs.get(finding) ?? finding;
  return {
    ...diagnosis,
    findings: diagnosis.findings.map(withSpecs),
    causes: diagnosis.causes.map((cause) => ({ ...cause, finding: withSpecs(cause.finding) })),
  };
}
