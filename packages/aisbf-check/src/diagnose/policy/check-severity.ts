import { maxBy } from 'es-toolkit';
import { casesWithIds, isFailedCase } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { severityRank } from '../../model/severity.js';
import type { Claim } from '../rule.js';

/** A finding fails no run if only warnings show it: results that say so, or checks with that severity. */
export function cappedByChecks(view: RunView, claim: Claim): Claim {
  const failures = casesWithIds(view, claim.explains).filter(isFailedCase);
  const severities = failures.map(({ cell, verdict }) =>
    verdict.data['isWarning'] === true ? 'warning' : (view.checks?.find(({ id }) => id === cell.check)?.severity ?? 'error'),
  );
  return maxBy(severities, severityRank) === 'warning' ? { ...claim, finding: { ...claim.finding, severity: 'warning' } } : claim;
}
