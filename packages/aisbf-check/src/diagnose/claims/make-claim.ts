import type { JudgedCase } from '../../judge/run-view.js';
import type { Finding, Suspect } from '../../model/finding.js';
import type { Claim } from '../rule.js';
import { adviceFitsOf, describeFinding } from './describe-finding.js';
import { type MatchedFinding, type NamedFinding, wordingOf } from './named-finding.js';

export interface ClaimParts {
  /** Selects the finding's definition, and supplies the values for its texts. */
  readonly finding: NamedFinding | MatchedFinding;
  readonly suspects: readonly Suspect[];
  readonly facts: readonly string[];
  /** The command to run next. Default: a command that repeats the failed request, or that explains its check. */
  readonly next?: string | undefined;
  readonly explains: readonly JudgedCase[];
  /** True if every route in the cluster file still works. The finding is then a warning, whatever its definition says. */
  readonly isHarmless?: boolean;
  /** The test cases among which the failures are counted. Default: the same requests to other components (`same-questions`). */
  readonly comparedWith?: Claim['comparedWith'];
  /** How certain the blame is. Default: certain (`attributed`). */
  readonly attribution?: Finding['attribution'];
  /** Other suspects that would explain the same failures. Default: none. */
  readonly rivals?: Finding['rivals'];
}

export function makeClaim(rule: string, parts: ClaimParts): Claim {
  const { finding, suspects, facts, next, explains } = parts;
  const { comparedWith = 'same-questions', attribution = 'attributed', rivals = [] } = parts;
  const { firstCheck, ...described } = describeFinding(finding, suspects);
  return {
    rule,
    wording: wordingOf(finding),
    finding: {
      ...described,
      ...(parts.isHarmless === true ? { severity: 'warning' } : {}),
      culprits: suspects,
      facts,
      firstCheck,
      next,
      attribution,
      rivals,
    },
    explains: [...new Set(explains.map((judged) => judged.id))],
    comparedWith,
    adviceFits: adviceFitsOf(finding),
  };
}
