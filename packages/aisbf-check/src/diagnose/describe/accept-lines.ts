import { uniq } from 'es-toolkit';
import { underAcceptKey } from '../../cluster-file/acceptances.js';
import { casesWithIds, dataStrings, isFailedCase } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { Finding } from '../../model/finding.js';
import { utcDateOf } from '../../model/reprieve.js';
import { differencesOf } from '../resolve/differing-settings.js';
import type { Claim } from '../rule.js';

function waiverLine({ record }: RunView, { finding: { id, culprits } }: Claim): string {
  const expires = new Date(record.started.at);
  expires.setUTCFullYear(expires.getUTCFullYear() + 1);
  const names = JSON.stringify(culprits.map(({ level }) => level));
  return `  - { finding: ${id}, culprits: ${names}, reason: shared on purpose, expires: ${utcDateOf(expires)} }`;
}

/** A shared database may be intended. A difference between nodes may be intended, unless a request fails with it. */
export function acceptLinesOf(view: RunView, claim: Claim): Pick<Finding, 'acceptLines'> {
  if (claim.finding.id === 'database-shared-with-environment') return { acceptLines: [waiverLine(view, claim)] };
  const failures = casesWithIds(view, claim.explains).filter(isFailedCase);
  const failsRequests = claim.wording.variants.includes('fails-there') || claim.wording.values['item'] !== undefined;
  if (failsRequests || failures.length !== differencesOf(view, claim).length) return {};
  const lines = uniq(failures.flatMap((failure) => dataStrings(failure, 'acceptLines')));
  return lines.length === 0 ? {} : { acceptLines: underAcceptKey(lines, view.ctx.cluster) };
}
