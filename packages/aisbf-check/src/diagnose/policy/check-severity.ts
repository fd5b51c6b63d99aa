import { maxBy } from 'es-toolkit';
import { casesWithIds, isFailedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { severityRank } from '../../model/severity.js';
import type { Severity } from '../../model/test-case.js';
import type { Claim } from '../rule.js';

function severityOf({ checks }: RunView, { test, result }: JudgedCase): Severity {
  if (result.data['isWarning'] === true) return 'warning';
  return checks?.find(({ id }) => id === test.check)?.severity ?? 'error';
}

/** A finding fails no run if only warnings show it: results that say so, or checks with that severity. */
export function cappedByChecks(view: RunView, claim: Claim): Claim {
  const failures = casesWithIds(view, claim.explains).filter(isFailedCase);
  const severities = failures.map((failure) => severityOf(view, failure));
  return maxBy(severities, severityRank) === 'warning' ? { ...claim, finding: { ...claim.finding, severity: 'warning' } } : claim;
}
