import { isUndeclared } from '../../checks/core/results.js';
import { casesNamed, dataIs, failed, hasCode } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import type { Finding, Suspect } from '../../model/finding.js';
import type { Observation } from '../../model/observation.js';

/** A finding and the test cases that it accounts for. */
interface Known {
  readonly finding: Pick<Finding, 'culprits' | 'severity'>;
  readonly cells: readonly CaseId[];
}

/** Why a probe was not sent whatever the cluster does: no finding about the cluster is the reason. */
const OWN_REASONS: readonly unknown[] = [
  'interrupted',
  'budget',
  'effect-not-allowed',
  'in-production',
  'endpoint-may-harm',
  'not-in-response',
];

const evidenceOf = ({ verdict }: JudgedCase, { seen }: RunView): readonly Observation[] =>
  verdict.evidence.flatMap((key) => seen.get(key) ?? []);

/** Left without a result by the run, its permissions, the cluster file or this machine. */
function isForOwnReason(testCase: JudgedCase, view: RunView): boolean {
  const { data } = testCase.verdict;
  if (isUndeclared(testCase.verdict) || hasCode(testCase, 'store-access') || OWN_REASONS.includes(data['because'])) return true;
  if (hasCode(testCase, 'observer-failed')) return data['because'] !== 'busy';
  return evidenceOf(testCase, view).some(({ outcome }) => outcome.kind === 'withheld' && OWN_REASONS.includes(outcome.because));
}

/** Whether a probe did not get what it asked for. */
function isTrouble({ outcome }: Observation): boolean {
  if (outcome.kind !== 'answered') return true;
  return outcome.answer.kind === 'http' && (outcome.answer.status >= 400 || outcome.answer.incomplete === true);
}

const NODE = 'node ';

/** Whom a probe was for: `node n1`, `balancer`, `sql`, `redis`. */
function placeOf({ question }: Observation): string {
  if (question.kind !== 'http' && question.kind !== 'tls') return question.kind;
  return question.to.kind === 'node' ? `${NODE}${question.to.id}` : question.to.kind;
}

/** The node that the balancer chose, where it says so. */
const servedBy = ({ outcome }: Observation): string | undefined =>
  outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer.servedBy?.node : undefined;

const providersOf = ({ factors, verdict }: JudgedCase): readonly string[] => {
  const { provider = verdict.factors?.provider, candidates = verdict.factors?.candidates ?? [] } = factors;
  return provider === undefined ? candidates : [provider];
};

const isThroughBalancer = ({ cell }: JudgedCase): boolean => cell.entry === 'balancer';

/** Whether a probe that came to nothing had to do with a suspect. The balancer may have chosen any node. */
function met(suspect: Suspect, testCase: JudgedCase, observation: Observation): boolean {
  const { factor, level } = suspect;
  const place = placeOf(observation);
  if (factor === 'node') return place === `${NODE}${level}` || (place === 'balancer' && (servedBy(observation) ?? level) === level);
  if (factor === 'entry') return place === 'balancer';
  if (factor === 'provider') return providersOf(testCase).includes(level);
  if (factor === 'identity') return testCase.cell.identity === level || observation.question.factors.identity === level;
  return factor === 'route' && testCase.cell.route === level;
}

const NAMED: readonly Suspect['factor'][] = ['node', 'entry', 'provider', 'identity', 'route'];

/** Whether it needed the results of others. */
const lacksOthers = (testCase: JudgedCase): boolean =>
  hasCode(testCase, 'need-missing') || dataIs(testCase, 'because', 'nobody-to-compare-with', 'nothing-to-compare-with');

/** Whether a test case came to no result where a finding says that something is wrong. */
type Accounts = (testCase: JudgedCase, troubles: readonly Observation[]) => boolean;

function accountOf({ finding, cells }: Known, view: RunView): Accounts {
  const named = finding.culprits.filter(({ factor }) => NAMED.includes(factor));
  const own = casesNamed(view, cells);
  // What all share, such as a store, is met wherever something failed for it, and behind the balancer.
  const isShared = named.length < finding.culprits.length;
  const places = new Set(isShared ? own.flatMap((testCase) => evidenceOf(testCase, view).filter(isTrouble).map(placeOf)) : []);
  if ([...places].some((place) => place.startsWith(NODE))) places.add('balancer');
  const checks = new Set(own.filter(failed).map(({ cell }) => cell.check));
  return (testCase, troubles) => {
    // It was to be compared with others, and those failed.
    if (troubles.length === 0) return lacksOthers(testCase) && checks.has(testCase.cell.check);
    return troubles.some((one) => places.has(placeOf(one)) || named.some((suspect) => met(suspect, testCase, one)));
  };
}

/** Whether a chat was held back for what another one met: the same provider, there or through the balancer. */
const isHeldBackFor = (testCase: JudgedCase, other: JudgedCase): boolean =>
  (isThroughBalancer(other) || isThroughBalancer(testCase) || other.cell.node === testCase.cell.node) &&
  providersOf(testCase).some((provider) => providersOf(other).includes(provider));

/**
 * Test cases without a result that follow from findings, beside those that the findings account for themselves: a probe was lost at a suspect,
 * was held back because an earlier one had failed, or there was nobody left to compare with. What the run left out for reasons of its own
 * follows from nothing, and a warning stops no probe.
 */
export function missingResults(view: RunView, known: readonly Known[]): readonly CaseId[] {
  const serious = known.filter(({ finding }) => finding.severity !== 'warning');
  if (serious.length === 0) return [];
  const explained = new Set(known.flatMap(({ cells }) => cells));
  const open = view.cells.filter(
    (testCase) =>
      (testCase.verdict.status === 'unknown' || testCase.verdict.status === 'not-evaluated') &&
      !explained.has(testCase.id) &&
      !isForOwnReason(testCase, view),
  );
  const accounts = serious.map((one) => accountOf(one, view));
  const direct = open.filter((testCase) => {
    const troubles = evidenceOf(testCase, view).filter(isTrouble);
    return accounts.some((accountsFor) => accountsFor(testCase, troubles));
  });
  const roots = [...casesNamed(view, new Set(serious.flatMap(({ cells }) => cells))), ...direct].filter(
    (testCase) => !hasCode(testCase, 'withheld'),
  );
  const heldBack = open.filter((testCase) => hasCode(testCase, 'withheld') && roots.some((root) => isHeldBackFor(testCase, root)));
  return [...new Set([...direct, ...heldBack].map(({ id }) => id))];
}
