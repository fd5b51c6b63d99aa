/**
 * The entry point `aisbf-check`: the library for running checks and writing custom ones.
 * An export of the form `TestCase as Cell` is an alias, which keeps the name from an earlier release working.
 */

export { loadOwnChecks } from '../checks/own/load-own-checks.js';
export { allChecks } from '../checks/registry.js';
export type { Cluster, ClusterNode, Identity, Route } from '../cluster-file/cluster.js';
export { ClusterFileError, loadCluster, type Problem } from '../cluster-file/load.js';
export { defineCheck } from '../compat/current-check.js';
export type { BracketQuestion, HttpQuestion, Question, RedisQuestion, SqlQuestion, VerdictCode } from '../compat/deprecated-aliases.js';
export type { Seen } from '../compat/earlier-check.js';
export { defineFault, type Expected, type Lab, type LabOptions, type Proof, startLab } from '../compat/lab.js';
export type { Check, Claim, Rule } from '../compat/public-types.js';
export type { Contract } from '../contracts/contract.js';
export { allRules } from '../diagnose/rules/registry.js';
export type { CheckContext, Cost } from '../engine/check.js';
export type { Judging, Responses } from '../engine/judging.js';
export type { JudgedCase, JudgedCase as JudgedCell, RunView } from '../judge/run-view.js';
export { type CaseId, type CaseId as CellId, caseId, caseId as cellId } from '../model/case-id.js';
export type { Allowance, Effect } from '../model/effect.js';
export type { ClusterChange, Evidence, Finding, Fix, Suspect, Suspect as Culprit, Symptom } from '../model/finding.js';
export { fingerprintOf, includesFinding, suspectsName } from '../model/fingerprint.js';
export type { Observation } from '../model/observation.js';
export type {
  Bearer,
  BracketRequest,
  Destination,
  Factors,
  HttpRequest,
  ProbeRequest,
  RedisRequest,
  SqlRequest,
} from '../model/probe-request.js';
export { Secret } from '../model/secret.js';
export { severityRank } from '../model/severity.js';
export type { Layer, Severity, TestCase, TestCase as Cell } from '../model/test-case.js';
export type { ResultStatus, ResultStatus as VerdictStatus, TestResult, TestResult as Verdict } from '../model/test-result.js';
export type { RunEvent, RunRecord } from '../record/events.js';
export { readRecord } from '../record/reader.js';
export type { CheckSummary, Document } from '../report/document.js';
export { documentSchema } from '../report/document-schema.js';
export { renderJUnit } from '../report/junit.js';
export { renderTerminal, type TerminalOptions } from '../report/terminal.js';
export { type Assessment, type AssessOptions, assess, assessOnItsDay } from '../run/assess.js';
export { type RunChecksOptions, type RunChecksResult, runChecks, subjectOf } from '../run/run-checks.js';
