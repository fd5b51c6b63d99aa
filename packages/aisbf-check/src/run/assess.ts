import { compareClusters } from '../changes/against/compare-clusters.js';
import type { Comparison } from '../changes/against/comparison.js';
import { comparisonFindings } from '../changes/against/findings.js';
import type { Check } from '../checks/core/check.js';
import type { EarlierCheck } from '../compat/earlier-check.js';
import { todaysCheck } from '../compat/todays-check.js';
import { contractOf } from '../contracts/registry.js';
import { diagnoseFully } from '../diagnose/diagnose.js';
import type { Cause } from '../diagnose/diagnosis.js';
import { applyBaseline, type Baseline } from '../diagnose/policy/baseline.js';
import type { Rule } from '../diagnose/rule.js';
import { judgeRecord } from '../judge/judge.js';
import type { CaseId } from '../model/case-id.js';
import type { Finding } from '../model/finding.js';
import { fingerprintOf } from '../model/fingerprint.js';
import { severityRank } from '../model/severity.js';
import type { TestResult } from '../model/test-result.js';
import type { RunRecord, RunStarted } from '../record/events.js';
import type { Assessment } from '../report/assessment.js';
import { buildDocument } from '../report/build-document.js';
import { withExplainedSpecs } from '../report/specs/explained-specs.js';

export type { Assessment } from '../report/assessment.js';

export interface AssessOptions {
  /** For the expiry dates of waivers. */
  readonly now: Date;
  readonly recordPath?: string | undefined;
  /** The lowest severity that fails the run; default `error`. */
  readonly failOn?: 'error' | 'warning' | undefined;
  /** A run whose findings are known: they fail nothing. */
  readonly baseline?: Baseline | undefined;
  /** Default: all. What no rule names is left to the general attribution. */
  readonly rules?: readonly Rule[] | undefined;
}

function byCase(causes: readonly Cause[]): ReadonlyMap<CaseId, readonly Finding[]> {
  const map = new Map<CaseId, readonly Finding[]>();
  for (const { finding, cells } of causes) for (const id of cells) map.set(id, [...(map.get(id) ?? []), finding]);
  return map;
}

type FullDiagnosis = ReturnType<typeof diagnoseFully>;

/** Of a run that ended at its first finding, the others are guesses from half of the evidence. All stay if this version names one differently. */
function onlyCertain(found: FullDiagnosis, certain: readonly string[] = []): FullDiagnosis {
  const findings = found.findings.filter((finding) => certain.includes(fingerprintOf(finding)));
  if (certain.length === 0 || findings.length < certain.length) return found;
  return { ...found, findings, causes: found.causes.filter(({ finding }) => findings.includes(finding)) };
}

/** Differences have their own way to be accepted, so neither waivers nor a baseline apply to these findings. */
function withComparisonFindings(findings: readonly Finding[], comparison: Comparison | undefined, started: RunStarted): readonly Finding[] {
  if (comparison === undefined) return findings;
  return [...findings, ...comparisonFindings(comparison, started)].toSorted((a, b) => severityRank(b.severity) - severityRank(a.severity));
}

/** Judges and diagnoses a record. Pure: the same record, checks and day give the same document. */
export function assess(record: RunRecord, given: readonly (Check | EarlierCheck)[], options: AssessOptions): Assessment {
  return assessWith(record, given.map(todaysCheck), options, new Map());
}

/** @param known results that need not be worked out again */
export function assessWith(
  record: RunRecord,
  checks: readonly Check[],
  options: AssessOptions,
  known: ReadonlyMap<CaseId, TestResult>,
): Assessment {
  const view = { ...judgeRecord(record, checks, contractOf, known), checks };
  const certain = onlyCertain(diagnoseFully(view, options.now, options.rules), record.ended?.certain);
  const found = withExplainedSpecs(certain, view);
  const { baseline } = options;
  const diagnosis = baseline === undefined ? found : { ...found, findings: applyBaseline(found.findings, baseline, options.now) };
  const { compared, cluster } = record.started;
  const comparison = compared === undefined ? undefined : compareClusters(compared, cluster);
  const findings = withComparisonFindings(diagnosis.findings, comparison, record.started);
  const document = buildDocument(
    view,
    { ...diagnosis, findings },
    { checks, record: options.recordPath ?? null, failOn: options.failOn ?? 'error', comparison },
  );
  return { view, document, causes: byCase(diagnosis.causes) };
}

/** The same for a stored run that others are compared with: by the waivers that held on its day. */
export const assessOnItsDay = (
  record: RunRecord,
  checks: readonly (Check | EarlierCheck)[],
  options: Omit<AssessOptions, 'now'> = {},
): Assessment => assess(record, checks, { ...options, now: new Date(record.started.at) });
