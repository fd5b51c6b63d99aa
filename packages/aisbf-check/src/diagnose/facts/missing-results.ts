import { interpretResponse } from '../../contracts/reading.js';
import { isSkippedForMissingSetting } from '../../engine/results.js';
import { casesWithIds, dataFieldIs, didNotPass, hasCode, isFailedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import type { Finding, Suspect } from '../../model/finding.js';
import type { Observation } from '../../model/observation.js';

interface ExplainingFinding {
  readonly finding: Pick<Finding, 'culprits' | 'severity'>;
  readonly cells: readonly CaseId[];
}

/** These reasons for skipping a probe do not depend on the cluster, so no finding explains them. */
const TOOL_SKIP_REASONS: readonly unknown[] = [
  'interrupted',
  'budget',
  'effect-not-allowed',
  'in-production',
  'would-freeze-config',
  'endpoint-may-harm',
  'not-in-response',
  'slow-pattern',
  'unscripted',
  'fake-node',
];

const probesOf = ({ verdict }: JudgedCase, { seen }: RunView): readonly Observation[] =>
  verdict.evidence.flatMap((key) => seen.get(key) ?? []);

/** True if the test case lacks a result because of the run, its permissions, the cluster file or this machine. */
export function isUnrelatedToCluster(testCase: JudgedCase, view: RunView): boolean {
  const { data } = testCase.verdict;
  if (isSkippedForMissingSetting(testCase.verdict) || hasCode(testCase, 'store-access') || TOOL_SKIP_REASONS.includes(data['because']))
    return true;
  // A finding may still explain the test case if this machine was only busy.
  if (hasCode(testCase, 'observer-failed')) return data['because'] !== 'busy';
  return probesOf(testCase, view).some(({ outcome }) => outcome.kind === 'withheld' && TOOL_SKIP_REASONS.includes(outcome.because));
}

function isFailedProbe({ question, outcome }: Observation): boolean {
  if (outcome.kind !== 'answered') return true;
  if (question.kind !== 'http' || outcome.answer.kind !== 'http') return false;
  if (outcome.answer.status >= 300 || outcome.answer.incomplete === true) return true;
  const { isFromGateway, meaning } = interpretResponse(question, outcome);
  return isFromGateway || (question.chat !== undefined && meaning.code !== 'completed');
}

const NODE_PREFIX = 'node ';

/** Returns the target of a probe, such as `node n1`, `balancer`, `sql` or `redis`. */
function targetOf({ question }: Observation): string {
  if (question.kind !== 'http' && question.kind !== 'tls') return question.kind;
  return question.to.kind === 'node' ? `${NODE_PREFIX}${question.to.id}` : question.to.kind;
}

const servedBy = ({ outcome }: Observation): string | undefined =>
  outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer.servedBy?.node : undefined;

const providersOf = ({ factors, verdict }: JudgedCase): readonly string[] => {
  const { provider = verdict.factors?.provider, candidates = verdict.factors?.candidates ?? [] } = factors;
  return provider === undefined ? candidates : [provider];
};

const isThroughBalancer = ({ cell }: JudgedCase): boolean => cell.entry === 'balancer';

/** True if a failed probe involved the suspect. A balancer that names no node may have chosen any. */
function involvesSuspect(suspect: Suspect, testCase: JudgedCase, observation: Observation): boolean {
  const { factor, level } = suspect;
  const target = targetOf(observation);
  if (factor === 'node') {
    if (target !== 'balancer') return target === `${NODE_PREFIX}${level}`;
    const chosenNode = servedBy(observation);
    return chosenNode === undefined || chosenNode === level;
  }
  if (factor === 'entry') return target === 'balancer';
  if (factor === 'provider') return providersOf(testCase).includes(level) || observation.question.factors.provider === level;
  if (factor === 'identity') return testCase.cell.identity === level || observation.question.factors.identity === level;
  return factor === 'route' && testCase.cell.route === level;
}

/** The kinds of suspect that `involvesSuspect` can match to a single probe. */
const SPECIFIC_FACTORS: readonly Suspect['factor'][] = ['node', 'entry', 'provider', 'identity', 'route'];

const needsOtherResults = (testCase: JudgedCase): boolean =>
  hasCode(testCase, 'need-missing') || dataFieldIs(testCase, 'because', 'nobody-to-compare-with', 'nothing-to-compare-with');

/** Tests whether one finding explains why a test case has no result. */
type Explainer = (testCase: JudgedCase, failedProbes: readonly Observation[]) => boolean;

function explainerFor({ finding, cells }: ExplainingFinding, view: RunView): Explainer {
  const specificSuspects = finding.culprits.filter(({ factor }) => SPECIFIC_FACTORS.includes(factor));
  const explainedCases = casesWithIds(view, cells);
  // Other suspects, such as MySQL, are shared by many targets. They affect every target to which one of the finding's probes failed.
  const isShared = specificSuspects.length < finding.culprits.length;
  const affectedTargets = new Set(
    isShared ? explainedCases.flatMap((testCase) => probesOf(testCase, view).filter(isFailedProbe).map(targetOf)) : [],
  );
  // The balancer is affected too if a node behind it is.
  if ([...affectedTargets].some((target) => target.startsWith(NODE_PREFIX))) affectedTargets.add('balancer');
  const failingChecks = new Set(explainedCases.filter(didNotPass).map(({ cell }) => cell.check));
  return (testCase, failedProbes) => {
    // Without a failed probe, the test case is explained only if it needed other results of its check, and the finding explains a failure of that check.
    if (failedProbes.length === 0) return needsOtherResults(testCase) && failingChecks.has(testCase.cell.check);
    return failedProbes.some(
      (probe) => affectedTargets.has(targetOf(probe)) || specificSuspects.some((suspect) => involvesSuspect(suspect, testCase, probe)),
    );
  };
}

const providersOfProbe = ({ question: { factors } }: Observation): readonly string[] => factors.candidates ?? [];

export const hitCooldown = (testCase: JudgedCase, view: RunView): boolean =>
  hasCode(testCase, 'in-cooldown') ||
  probesOf(testCase, view).some(
    ({ question, outcome }) => outcome.kind !== 'withheld' && interpretResponse(question, outcome).meaning.code === 'in-cooldown',
  );

/** True if a chat of the test case met a provider's cooldown, or was not sent to avoid one. */
const waitsForProvider = (testCase: JudgedCase, view: RunView): boolean =>
  hasCode(testCase, 'withheld') ||
  hitCooldown(testCase, view) ||
  probesOf(testCase, view).some(({ outcome }) => outcome.kind === 'withheld' && outcome.because === 'would-trip-cooldown');

/**
 * Returns the ids of further test cases that the findings explain. Such a test case has no result because a probe failed at a blamed component,
 * because a probe was skipped after an earlier failure, or because nothing was left to compare with. Warnings are ignored, because they stop no probe.
 */
export function missingResults(view: RunView, findings: readonly ExplainingFinding[]): readonly CaseId[] {
  const seriousFindings = findings.filter(({ finding }) => finding.severity !== 'warning');
  if (seriousFindings.length === 0) return [];
  const explained = new Set(findings.flatMap(({ cells }) => cells));
  const withoutResult = view.cells.filter(
    (testCase) =>
      (testCase.verdict.status === 'unknown' || testCase.verdict.status === 'not-evaluated') &&
      !explained.has(testCase.id) &&
      !isUnrelatedToCluster(testCase, view),
  );
  const explainers = seriousFindings.map((finding) => explainerFor(finding, view));
  const directlyExplained = withoutResult.filter((testCase) => {
    const failedProbes = probesOf(testCase, view).filter(isFailedProbe);
    return explainers.some((explains) => explains(testCase, failedProbes));
  });
  const seriousIds = new Set(seriousFindings.flatMap(({ cells }) => cells));
  const calledBy = (testCase: JudgedCase): readonly string[] => [
    ...providersOf(testCase),
    ...probesOf(testCase, view).filter(isFailedProbe).flatMap(providersOfProbe),
  ];
  const triggers = [...casesWithIds(view, seriousIds), ...directlyExplained]
    .filter((testCase) => !hasCode(testCase, 'withheld'))
    .map((testCase) => ({ testCase, providers: calledBy(testCase) }))
    .filter(({ providers }) => providers.length > 0);
  // Nodes share their cooldowns, so a provider's errors through one node stop its chats on all.
  const reaches = (trigger: JudgedCase, testCase: JudgedCase): boolean =>
    (isFailedCase(trigger) && trigger.basis?.author === 'provider') ||
    (!hasCode(testCase, 'in-cooldown') &&
      (isThroughBalancer(trigger) || isThroughBalancer(testCase) || trigger.cell.node === testCase.cell.node));
  const skippedAfterFailure = withoutResult.filter((testCase) => {
    const awaited = waitsForProvider(testCase, view) ? calledBy(testCase) : [];
    return awaited.some((provider) =>
      triggers.some((trigger) => trigger.providers.includes(provider) && reaches(trigger.testCase, testCase)),
    );
  });
  return [...new Set([...directlyExplained, ...skippedAfterFailure].map(({ id }) => id))];
}
