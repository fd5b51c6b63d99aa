import type { Check } from '../../engine/check.js';
import { dataStrings, isFailedCase, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import { onlyChatOf } from '../../specs/run-on-members.js';
import { cachedResponseOf } from './cached-responses.js';
import { hasWrongAnswer, providersAtFault } from './equal-requests.js';
import { casesBySpec, specCases, specOfCase } from './spec-cases.js';

/** Chooses, for each spec with an unexplained wrong answer, one test whose chat goes to each member of its route. */
export function testsToCompareOnMembers(view: RunView, check: Check, maxRequests: number): readonly CaseId[] {
  const compared = new Set(view.record.repeated?.flatMap(({ cells }) => cells));
  const failedProviders = new Set(specCases(view).flatMap((test) => dataStrings(test, 'failedProviders')));
  const needsComparison = (test: JudgedCase): boolean => {
    const spec = specOfCase(view, test);
    const providers = providersOf(test);
    return (
      spec !== undefined &&
      onlyChatOf(spec) !== undefined &&
      providers.length > 1 &&
      !providers.some((provider) => failedProviders.has(provider)) &&
      hasWrongAnswer(view, test) &&
      providersAtFault(view, test).length === 0 &&
      cachedResponseOf(view, test) === undefined
    );
  };
  const chosen: CaseId[] = [];
  let remaining = maxRequests;
  for (const tests of casesBySpec(view).values()) {
    const test = tests.find((candidate) => isFailedCase(candidate) && candidate.cell.entry === 'direct' && needsComparison(candidate));
    if (test === undefined || tests.some(({ id }) => compared.has(id))) continue;
    remaining -= check.worstCase(test.cell, { ...view.ctx, isRepetition: true }).requests;
    if (remaining >= 0) chosen.push(test.id);
  }
  return chosen;
}
