import { isAuthenticationOff } from '../../checks/core/choices.js';
import { DECLARATIONS } from '../../checks/core/declare.js';
import type { RunView } from '../../judge/run-view.js';
import type { Finding, Suspect } from '../../model/finding.js';
import { isFilteredOrShard } from '../../record/gaps.js';
import { describeFinding } from '../describe/describe-finding.js';

/**
 * Returns a finding if the cluster file declares no user identity. Without one, no request needs the database, so a node that fell back to
 * its own SQLite file looks healthy. A run that was narrowed on purpose gets no such finding.
 */
export function coverageFindingsOf({ ctx: { cluster }, record }: RunView): readonly Finding[] {
  // A cluster without authentication has no user to declare; its report lists the database as not tested.
  if (isFilteredOrShard(record.started) || isAuthenticationOff(cluster)) return [];
  if (cluster.identities.some(({ kind }) => kind === 'user')) return [];
  // The suspect (stored as `culprits`) is the setting `identities` of the cluster file.
  const suspects: readonly Suspect[] = [{ factor: 'setting', level: 'identities' }];
  return [
    {
      ...describeFinding({ id: 'coverage-too-small', values: { example: DECLARATIONS.user.example } }, suspects),
      culprits: suspects,
      evidence: {
        // No test case failed, so there is nothing to count, with the suspect (`inside`) or without it (`outside`).
        inside: { failed: 0, of: 0 },
        outside: { failed: 0, of: 0 },
        facts: [
          'nodes serve health, models and routes to a global token without the database',
          'a node that fell back to its own SQLite file passes all of them',
        ],
      },
      next: 'aisbf-check init --force',
      checks: [],
      // The cause is certain, so there are no alternative suspects (`rivals`).
      attribution: 'attributed',
      rivals: [],
      waived: null,
    },
  ];
}
