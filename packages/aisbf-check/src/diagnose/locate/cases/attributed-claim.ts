import { uniq, uniqBy } from 'es-toolkit';
import { dataString, failsWith, isChat, isFailedCase, isPassedCase } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import type { FactorName, Suspect } from '../../../model/finding.js';
import { makeClaim } from '../../claims/make-claim.js';
import type { NamedFinding } from '../../claims/named-finding.js';
import { errorResponsesOf } from '../../facts/error-responses.js';
import { countedFactors } from '../../facts/factors.js';
import { isBareServerError } from '../../facts/stated-error.js';
import { providerSuspect } from '../../facts/suspects.js';
import { describeAlternatives } from '../../phrases/alternatives-text.js';
import { suspectsLocationPhrase } from '../../phrases/counts-sentence.js';
import { joinNamesShort } from '../../phrases/suspect-names.js';
import type { Claim } from '../../rule.js';
import type { Attribution } from './attribution.js';
import { mayBeChance } from './observations.js';

const factorsOf = (suspects: readonly Suspect[]): readonly FactorName[] => uniq(suspects.map(({ factor }) => factor));

/** Formats suspects for a sentence, such as `nodes a, b with route quick`. Several suspects of one factor are a group that fails together. */
function formatSuspects(suspects: readonly Suspect[]): string {
  const parts = factorsOf(suspects).map((factor) => {
    const levels = suspects.filter((suspect) => suspect.factor === factor).map(({ level }) => level);
    const names = joinNamesShort(levels);
    // The name of an entry, `balancer`, needs no noun before it.
    if (factor === 'entry') return names;
    const noun = levels.length > 1 ? `${factor}s` : factor;
    return `${noun} ${names}`;
  });
  return parts.join(' with ');
}

/** The first factor of a pair selects the variant. The default text is about nodes. */
const PAIR_VARIANTS = {
  node: undefined,
  identity: 'identity',
  route: 'route',
  provider: 'provider',
  entry: undefined,
  vantage: 'vantage',
} as const;
const TIED_PAIR_VARIANTS = {
  node: 'tied',
  identity: 'identity-tied',
  route: 'route-tied',
  provider: 'provider-tied',
  entry: 'tied',
  vantage: 'vantage-tied',
} as const;

/** Returns the experiment that distinguishes a pair from its rival: keep the factor that both have, and change the other. */
function experimentFor(pair: readonly Suspect[], rival: readonly Suspect[]) {
  const rivalFactors = factorsOf(rival);
  const factorNotInRival = factorsOf(pair).findLast((candidate) => !rivalFactors.includes(candidate));
  const factor = factorNotInRival ?? pair.at(-1)?.factor ?? '';
  const kept = pair.filter((suspect) => suspect.factor !== factor);
  const changed = pair.filter((suspect) => suspect.factor === factor);
  return { factor, kept: formatSuspects(kept), changed: formatSuspects(changed) };
}

function correlationFinding({ culprits, rivals }: Attribution, factor: (typeof countedFactors)[number]): NamedFinding {
  const isPair = factorsOf(culprits).length > 1;
  const location = suspectsLocationPhrase(culprits);
  const [firstRival] = rivals;
  if (firstRival === undefined)
    return isPair
      ? { id: 'failures-correlate-with-pair', variant: PAIR_VARIANTS[factor], values: { pair: location } }
      : { id: `failures-correlate-with-${factor}`, variant: undefined };
  const rival = formatSuspects(firstRival);
  return isPair
    ? {
        id: 'failures-correlate-with-pair',
        variant: TIED_PAIR_VARIANTS[factor],
        values: { pair: location, ...experimentFor(culprits, firstRival) },
      }
    : { id: `failures-correlate-with-${factor}`, variant: 'tied', values: { rival, rivals: describeAlternatives(rivals, formatSuspects) } };
}

function storeCorrelationFinding(view: RunView, { level }: Suspect, { rivals }: Attribution): NamedFinding {
  const id = 'failures-correlate-with-store';
  const isRedis = level === 'redis';
  if (!isRedis && view.ctx.cluster.mysql === undefined) return { id, variant: 'undeclared' };
  if (rivals.length === 0) return { id, variant: isRedis ? 'redis' : undefined };
  return { id, variant: isRedis ? 'redis-tied' : 'tied', values: { rivals: describeAlternatives(rivals, formatSuspects) } };
}

const failedChecksOf = ({ cases }: Attribution): readonly string[] => uniq(cases.map((judged) => judged.test.check));

const MAX_CHECKS_IN_TITLE = 3;

const summarizeChecks = (checks: readonly string[]): string =>
  checks.length <= MAX_CHECKS_IN_TITLE ? checks.join(', ') : `${checks[0]} and ${checks.length - 1} other checks`;

/** Switches a finding to its wording for a node that responds with HTTP 500 and no details, if the finding has such a wording. */
function asServerError(finding: NamedFinding): NamedFinding {
  switch (finding.id) {
    case 'everything-fails':
    case 'failures-correlate-with-identity':
    case 'failures-correlate-with-node':
    case 'failures-correlate-with-pair':
    case 'failures-correlate-with-provider':
    case 'failures-correlate-with-route':
      return { ...finding, refinement: 'server-error' };
    default:
      return finding;
  }
}

function areServerErrors(view: RunView, { cases }: Attribution): boolean {
  const failures = cases.filter(isFailedCase);
  return failures.length > 0 && errorResponsesOf(view, failures).filter(isBareServerError).length === failures.length;
}

/** If all failures of the blamed routes used one provider that completed no chat, the run cannot tell the routes from that provider. */
function withConfoundedProvider(view: RunView, attribution: Attribution): Attribution {
  const { culprits, cases, rivals, kind } = attribution;
  if (culprits.length === 0 || culprits.some(({ factor }) => factor !== 'route')) return attribution;
  const [provider, ...otherProviders] = uniq(cases.filter(isFailedCase).map(({ factors }) => factors.provider));
  const usedOneProvider = provider !== undefined && otherProviders.length === 0;
  const hasProviderRival = rivals.flat().some(({ factor }) => factor === 'provider');
  if (!usedOneProvider || hasProviderRival) return attribution;
  const isCompletedByProvider = (judged: JudgedCase): boolean =>
    isChat(judged) && isPassedCase(judged) && (judged.factors.provider ?? dataString(judged, 'servedProvider')) === provider;
  if (view.cases.some(isCompletedByProvider)) return attribution;
  return { ...attribution, kind: kind === 'attributed' ? 'aliased' : kind, rivals: [...rivals, [providerSuspect(provider)]] };
}

function findingOf(view: RunView, attribution: Attribution): NamedFinding {
  const checks = summarizeChecks(failedChecksOf(attribution));
  if (attribution.kind === 'everything')
    return {
      id: 'everything-fails',
      variant: attribution.cases.every(failsWith('no-answer')) ? 'no-response' : undefined,
      values: { checks },
    };
  const [first] = attribution.culprits;
  if (first?.factor === 'store') return storeCorrelationFinding(view, first, attribution);
  const factor = countedFactors.find((one) => one === first?.factor);
  if (factor !== undefined) return correlationFinding(attribution, factor);
  const count = attribution.cases.length;
  return count === 1
    ? { id: 'unattributed', variant: 'one-failure', values: { checks } }
    : { id: 'unattributed', values: { checks, count } };
}

/** Returns the reasons of the failures that cannot be random, one for each result code. */
function definiteReasonsOf({ cases }: Attribution): readonly string[] {
  const definiteFailures = cases.filter((judged) => isFailedCase(judged) && !mayBeChance(judged) && judged.result.reason !== '');
  return uniqBy(definiteFailures, ({ result }) => result.code).map(({ result }) => result.reason);
}

const describePossiblyAffected = ({ doubtful }: Attribution): readonly string[] =>
  doubtful.length === 0 ? [] : [`possibly affected too: ${doubtful.map(({ level }) => level).join(', ')}`];

const RULE = 'attribution';

export const isStatistical = ({ rule }: Claim): boolean => rule === RULE;

/** Converts a statistical attribution to a claim, so that it is counted, waived and reported like the claims of rules. */
export function attributedClaim(view: RunView, initialAttribution: Attribution): Claim {
  const attribution = withConfoundedProvider(view, initialAttribution);
  const finding = findingOf(view, attribution);
  const claim = makeClaim(RULE, {
    finding: areServerErrors(view, attribution) ? asServerError(finding) : finding,
    suspects: attribution.culprits,
    facts: [...definiteReasonsOf(attribution), ...describePossiblyAffected(attribution)],
    explains: attribution.cases,
    comparedWith: 'same-checks',
    attribution: attribution.kind,
    rivals: attribution.rivals,
  });
  return finding.id === 'unattributed' ? { ...claim, finding: { ...claim.finding, failedChecks: failedChecksOf(attribution) } } : claim;
}
