import type { Cluster, Waiver } from '../../src/cluster-file/cluster.js';
import { describeFinding } from '../../src/diagnose/claims/describe-finding.js';
import type { JudgedCase, RunView } from '../../src/judge/run-view.js';
import { caseId } from '../../src/model/case-id.js';
import type { Finding, Suspect } from '../../src/model/finding.js';
import type { TestCase } from '../../src/model/test-case.js';
import type { TestResult } from '../../src/model/test-result.js';
import type { RunRecord } from '../../src/record/events.js';
import { diagnosed } from '../stored/diagnosed.js';
import { healthy } from '../stored/records.js';
import { contextWithSpec } from './simulate.js';

const ctx = contextWithSpec('request: GET /x');

export const SPEC_ON_N1: TestCase = { check: 'specs', part: 's', node: 'n1', entry: 'direct' };

export const caseWith = (test: TestCase, status: TestResult['status'], data: TestResult['data'] = {}): JudgedCase => ({
  id: caseId(test),
  test,
  factors: {},
  result: { status, code: 'made-up', reason: 'made up', evidence: [], data },
});

/** Returns a run with only these results. Its cluster has the nodes n1 to n3, and the spec "s". */
export function viewWith(cases: readonly JudgedCase[], cluster: Partial<Cluster> = {}, record: Partial<RunRecord> = {}): RunView {
  const { view } = diagnosed(healthy());
  return { ...view, cases, ctx: { ...ctx, cluster: { ...ctx.cluster, ...cluster } }, record: { ...view.record, ...record } };
}

export const suspect = (factor: Suspect['factor'], level: string): Suspect => ({ factor, level });

export const findingWith = (more: Partial<Finding> = {}): Finding => ({
  ...describeFinding({ id: 'requests-fail', variants: [], values: {} }, []),
  culprits: [suspect('node', 'n1')],
  evidence: { inside: { failed: 0, of: 0 }, outside: { failed: 0, of: 0 }, facts: [] },
  next: '',
  checks: [],
  attribution: 'attributed',
  rivals: [],
  waived: null,
  ...more,
});

export const WAIVED = { reason: 'in repair', expires: '2026-06-01' };

export const waiverWith = (more: Partial<Waiver> = {}): Waiver => ({ finding: 'requests-fail', culprits: ['n1'], ...WAIVED, ...more });
