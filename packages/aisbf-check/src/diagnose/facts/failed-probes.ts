import { interpretResponse } from '../../contracts/reading.js';
import { generalEvidenceIn } from '../../engine/judging.js';
import { isFailedCase, isPassedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Finding, Suspect } from '../../model/finding.js';
import type { Observation } from '../../model/observation.js';
import type { Diagnosis } from '../diagnosis.js';
import { wasRefusedForCooldown } from './missing-results.js';

/**
 * Finds the probes (the single requests of a run) that failed without any failed test case or finding to show for it. The report
 * mentions them in a remark, so that they do not go unnoticed.
 *
 * @example
 * A request to aisbf-2 gets 500, but its test case passes on other evidence. The request is returned if the run has no finding,
 * and not if a finding blames aisbf-2.
 */
export function unreportedFailures(view: RunView, diagnosis: Diagnosis): readonly Observation[] {
  if (diagnosis.findings.some(mayExplainAnyFailure)) return [];
  // This leaves out most requests of the tests that the user wrote, because those may provoke errors on purpose.
  const probes = [...generalEvidenceIn(view.responses).all()];
  const failures = probes.filter((probe) => isFailedProbe(probe) && !failsOnHealthyCluster(view, probe));
  if (failures.length === 0) return [];

  const { cases: testCases } = view;
  const coveredCases = testCases.filter((judged) => isReported(view, diagnosis, judged) || passedWithExpectedError(view, judged));
  const coveredProbeKeys = new Set(coveredCases.flatMap(({ result }) => result.evidence));
  const suspects = diagnosis.findings.flatMap(({ culprits }) => culprits);
  const involvesSuspect = (failure: Observation): boolean => suspects.some((suspect) => mayHaveCaused(suspect, failure));
  return failures.filter((failure) => !coveredProbeKeys.has(failure.question.key) && !involvesSuspect(failure));
}

/** True if a finding may explain any failed probe: it is no mere warning, and it blames MySQL, Redis or the whole cluster. */
function mayExplainAnyFailure({ severity, culprits: suspects }: Finding): boolean {
  if (severity === 'warning') return false;
  return suspects.some(({ factor }) => factor === 'store' || factor === 'everything');
}

/** True if the probe got no response or a 5xx status, or is a chat that may have reached a provider and did not complete. */
export function isFailedProbe({ question: request, outcome }: Observation): boolean {
  if (outcome.kind === 'withheld') return false; // It was not sent.
  if (outcome.kind === 'unanswered') return true;
  if (outcome.answer.kind !== 'http' || request.kind !== 'http') return false;
  if (outcome.answer.status >= 500) return true;
  if (request.chat === undefined) return false;
  const { code, reachedProvider } = interpretResponse(request, outcome).meaning;
  return reachedProvider && code !== 'completed';
}

/** The run tests the nodes' MySQL privileges with a write in a read-only transaction. This error is the expected result. */
const READ_ONLY_TRANSACTION = 'ER_CANT_EXECUTE_IN_READ_ONLY_TRANSACTION';

/** True for the failures that are normal. An error of MySQL or Redis is recorded as `unanswered`. */
function failsOnHealthyCluster({ ctx: { contract } }: RunView, { question: request, outcome }: Observation): boolean {
  if (outcome.kind === 'unanswered') {
    // Our account in MySQL or Redis may lack optional permissions. A test case that needs one reports the denial itself.
    const lacksGrant = outcome.class === 'store-denied';
    const isPrivilegeTest = request.kind === 'sql' && outcome.message.includes(READ_ONLY_TRANSACTION);
    return lacksGrant || isPrivilegeTest;
  }
  // Some AISBF releases reload a user's configuration and then return 500 (docs/internals/aisbf 1.9).
  const isReload = request.kind === 'http' && request.path === contract.dashboard.reload;
  return isReload && contract.quirks.has('reload-config-fails');
}

/** True if the test case failed, or if a finding lists it as an effect, as when the fault left it inconclusive. */
function isReported(view: RunView, { explained: idsExplainedByFindings }: Diagnosis, judged: JudgedCase): boolean {
  if (isFailedCase(judged)) return true;
  // Failures on aisbf-3 can start a cooldown. The finding names only aisbf-3, so the 503 of aisbf-1 is still news.
  return idsExplainedByFindings.has(judged.id) && !wasRefusedForCooldown(judged, view);
}

export const passedWithExpectedError = ({ ctx }: RunView, judged: JudgedCase): boolean =>
  isPassedCase(judged) && ctx.cluster.routes.some(({ id, expect }) => id === judged.test.route && expect.status !== 200);

/** Suspects of other kinds than these, such as a route, account for no probe. */
function mayHaveCaused({ factor, level: name }: Suspect, { question: request, outcome }: Observation): boolean {
  const { node, identity, provider, candidates: possibleProviders = [], entry } = request.factors;
  const wentThroughBalancer = entry === 'balancer';
  switch (factor) {
    case 'node':
      // The balancer may have chosen the suspected node.
      return node === name || wentThroughBalancer;
    case 'entry':
      // This is the balancer itself.
      return wentThroughBalancer;
    case 'provider':
      return provider === name || possibleProviders.includes(name);
    case 'identity':
      return identity === name;
    case 'setting':
      // A failed request to a store records the setting that holds the store's URL, such as `mysql.writeUrl`.
      return outcome.kind === 'unanswered' && outcome.setting === name;
    default:
      return false;
  }
}
