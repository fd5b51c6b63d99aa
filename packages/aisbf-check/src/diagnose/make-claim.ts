import type { JudgedCase } from '../judge/run-view.js';
import type { Finding, Suspect } from '../model/finding.js';
import { describeFinding } from './describe/describe-finding.js';
import type { MatchedFinding, NamedFinding } from './describe/named-finding.js';
import type { Claim } from './rule.js';

export interface ClaimParts {
  readonly finding: NamedFinding | MatchedFinding;
  readonly suspects: readonly Suspect[];
  readonly facts: readonly string[];
  /** The command to run next. Default: a command that repeats the failed request, or that explains its check. */
  readonly next?: string | undefined;
  readonly explains: readonly JudgedCase[];
  /** True if every declared route still works. The finding is then a warning, whatever its definition says. */
  readonly isHarmless?: boolean;
  readonly comparedWith?: Claim['comparedWith'];
  readonly attribution?: Finding['attribution'];
  readonly rivals?: Finding['rivals'];
}

/** Builds a claim, which is a finding that a rule proposes. By default the suspects count as the cause, without alternatives (`rivals`). */
export function makeClaim(rule: string, parts: ClaimParts): Claim {
  const { finding, suspects, facts, next, explains } = parts;
  const { comparedWith = 'same-questions', attribution = 'attributed', rivals = [] } = parts;
  const { firstCheck, ...described } = describeFinding(finding, suspects);
  return {
    rule,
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
    explains: [...new Set(explains.map((testCase) => testCase.id))],
    comparedWith,
  };
}
