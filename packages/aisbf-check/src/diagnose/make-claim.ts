import type { JudgedCase } from '../judge/run-view.js';
import type { Finding, Suspect } from '../model/finding.js';
import { describeFinding } from './describe/describe-finding.js';
import type { MatchedFinding, NamedFinding } from './describe/named-finding.js';
import type { Claim } from './rule.js';

export interface ClaimParts {
  readonly finding: NamedFinding | MatchedFinding;
  readonly suspects: readonly Suspect[];
  readonly facts: readonly string[];
  /** The command to run next. Default: the request that failed, else a diagnosis of no more than what shows this finding. */
  readonly next?: string | undefined;
  readonly explains: readonly JudgedCase[];
  /** True: every declared route goes on, so it is a warning whatever its definition says. */
  readonly isHarmless?: boolean;
  readonly comparedWith?: Claim['comparedWith'];
  readonly attribution?: Finding['attribution'];
  readonly rivals?: Finding['rivals'];
}

/** A claim from its parts, with `attributed` and no rivals where nothing else is said. */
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
