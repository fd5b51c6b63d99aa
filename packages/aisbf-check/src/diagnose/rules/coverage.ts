import { uniq, upperFirst } from 'es-toolkit';
import { isAuthenticationOff } from '../../engine/choices.js';
import { DECLARATIONS } from '../../engine/declare.js';
import type { RunView } from '../../judge/run-view.js';
import type { Finding, Suspect } from '../../model/finding.js';
import { imitatedFile } from '../../model/lab-origin.js';
import { shellQuote } from '../../model/shell-quote.js';
import { isFilteredOrShard } from '../../record/gaps.js';
import { describeFinding } from '../claims/describe-finding.js';
import { safeRerunCommand } from '../phrases/safe-commands.js';

/** Only requests of users need the database. Without a user identity, a node that fell back to its own SQLite file looks healthy. */
function missingUserFindings({ ctx: { cluster }, record }: RunView): readonly Finding[] {
  // A cluster without authentication has no user to declare; its report lists the database as not tested.
  if (isFilteredOrShard(record.started) || isAuthenticationOff(cluster)) return [];
  if (cluster.identities.some(({ kind }) => kind === 'user')) return [];
  const suspects: readonly Suspect[] = [{ factor: 'setting', level: 'identities' }];
  const file = imitatedFile(cluster.lab) ?? cluster.file;
  return [
    {
      ...describeFinding({ id: 'coverage-too-small', values: { example: DECLARATIONS.user.example } }, suspects),
      culprits: suspects,
      evidence: {
        inside: { failed: 0, of: 0 },
        outside: { failed: 0, of: 0 },
        facts: [
          'nodes serve health, models and routes to a global token without the database',
          'a node that fell back to its own SQLite file would pass all of these tests',
        ],
      },
      next: `aisbf-check init --force${file === undefined ? '' : ` ${shellQuote(file)}`}`,
      checks: [],
      attribution: 'attributed',
      rivals: [],
      waived: null,
    },
  ];
}

function skippedLoginFindings(view: RunView): readonly Finding[] {
  const skipped = view.cases.filter(
    ({ result: { data } }) => data['isLoginUnchecked'] === true || data['because'] === 'would-delete-account',
  );
  const [first] = skipped;
  if (first === undefined || view.ctx.legacyLogins) return [];
  const suspects: readonly Suspect[] = [{ factor: 'setting', level: 'dashboard' }];
  const checks = uniq(skipped.map(({ test }) => test.check));
  return [
    {
      ...describeFinding({ id: 'coverage-too-small', variants: ['login'], values: { reason: upperFirst(first.result.reason) } }, suspects),
      culprits: suspects,
      evidence: {
        inside: { failed: 0, of: 0 },
        outside: { failed: 0, of: 0 },
        facts: [`tests that need the login did not run: ${checks.join(', ')}`],
      },
      next: safeRerunCommand(view, { checks }) ?? '',
      checks,
      attribution: 'attributed',
      rivals: [],
      waived: null,
    },
  ];
}

export const coverageFindingsOf = (view: RunView): readonly Finding[] => [...missingUserFindings(view), ...skippedLoginFindings(view)];
