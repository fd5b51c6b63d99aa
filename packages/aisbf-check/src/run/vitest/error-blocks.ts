import { failsRun } from '../../diagnose/policy/exit-code.js';
import type { CaseId } from '../../model/case-id.js';
import type { Finding } from '../../model/finding.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import type { Severity } from '../../model/test-case.js';
import type { Assessment } from '../../report/assessment.js';
import { adviceOf, restatesFailure } from '../../report/folded-findings.js';
import { failureKindOf } from '../../report/specs/alike-failures.js';
import { casesBySpec } from '../../report/specs/spec-cases.js';
import type { ErrorBlock } from './test-outcome.js';

export const blockOfFinding = (finding: Finding): ErrorBlock => ({ id: fingerprintOf(finding), isExample: true });

/**
 * Specs that fail alike share a block. A cause gets one such block, which shows a line of a spec. All other tests that it explains join the
 * block of its finding.
 */
export function errorBlocks({ view, causes, document }: Assessment, failOn: Severity | undefined): ReadonlyMap<CaseId, ErrorBlock> {
  const failing = document.findings.filter((finding) => failsRun(finding, failOn) && !restatesFailure(finding));
  const findingBlocks = new Set(failing.map(fingerprintOf));
  const exampleByKind = new Map<string, CaseId>();
  const causesWithExample = new Set<string>();
  const blocks = new Map<CaseId, ErrorBlock>();
  for (const testCase of casesBySpec(view).flatMap(({ cases }) => cases)) {
    const { id, verdict } = testCase;
    if (verdict.status === 'pass') continue;
    const cause = (causes.get(id) ?? []).map(fingerprintOf).find((fingerprint) => findingBlocks.has(fingerprint));
    const restating = causes.get(id)?.find(restatesFailure);
    const kind = JSON.stringify([cause, restating && adviceOf(restating, view), failureKindOf(testCase, view)]);
    const example = exampleByKind.get(kind);
    if (example !== undefined) blocks.set(id, { id: example, isExample: false });
    else if (cause !== undefined && (verdict.status !== 'fail' || causesWithExample.has(cause)))
      blocks.set(id, { id: cause, isExample: false });
    else {
      blocks.set(id, { id, isExample: true });
      exampleByKind.set(kind, id);
      if (cause !== undefined) causesWithExample.add(cause);
    }
  }
  return blocks;
}
