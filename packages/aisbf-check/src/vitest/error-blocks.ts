import type { CaseId } from '../model/case-id.js';
import type { Finding } from '../model/finding.js';
import { fingerprintOf } from '../model/fingerprint.js';
import type { Assessment } from '../report/assessment.js';
import { adviceOf, restatesFailure } from '../report/folded-findings.js';
import { failureKindOf } from '../report/specs/alike-failures.js';
import { casesBySpec } from '../report/specs/spec-cases.js';
import type { OwnCause } from './own-cause.js';
import type { ErrorBlock } from './test-outcome.js';

export const blockOfFinding = (finding: Finding): ErrorBlock => ({ id: fingerprintOf(finding), isExample: true });

/**
 * Specs that fail alike share a block. A cause gets one such block, which shows a line of a spec. All other tests that it explains join the
 * block of its finding.
 */
export function errorBlocks({ view, causes }: Assessment, causeOf: OwnCause): ReadonlyMap<CaseId, ErrorBlock> {
  const exampleByKind = new Map<string, CaseId>();
  const causesWithExample = new Set<string>();
  const blocks = new Map<CaseId, ErrorBlock>();
  for (const judged of casesBySpec(view).flatMap(({ cases }) => cases)) {
    const { id, result } = judged;
    if (result.status === 'pass') continue;
    const cause = causeOf(judged);
    const restating = causes.get(id)?.find(restatesFailure);
    const kind = JSON.stringify([cause, restating && adviceOf(restating, view), failureKindOf(judged, view)]);
    const example = exampleByKind.get(kind);
    if (example !== undefined) blocks.set(id, { id: example, isExample: false });
    else if (cause !== undefined && (result.status !== 'fail' || causesWithExample.has(cause)))
      blocks.set(id, { id: cause, isExample: false });
    else {
      blocks.set(id, { id, isExample: true });
      exampleByKind.set(kind, id);
      if (cause !== undefined) causesWithExample.add(cause);
    }
  }
  return blocks;
}
