import { maxBy } from 'es-toolkit';
import { casesWithIds, isFailedCase } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { severityRank } from '../../model/severity.js';
import type { Claim } from '../rule.js';

/** A finding fails no run if only checks with the severity `warning` show it. */
export function cappedByChecks(view: RunView, claim: Claim): Claim {
  const failures = casesWithIds(view, claim.explains).filter(isFailedCase);
  const severities = failures.map(({ cell }) => view.checks?.find(({ id }) => id === cell.check)?.severity ?? 'error');
  return maxBy(severities, severityRank) === 'warning' ? { ...claim, finding: { ...claim.finding, severity: 'warning' } } : claim;
}
