import { interpretResponse } from '../../contracts/reading.js';
import { generalEvidenceIn } from '../../engine/judging.js';
import { isFailedCase, isPassedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Finding, Suspect } from '../../model/finding.js';
import type { Observation } from '../../model/observation.js';
import type { Diagnosis } from '../diagnosis.js';
import { hitCooldown } from './missing-results.js';

function isFailedProbe({ question, outcome }: Observation): boolean {
  if (outcome.kind !== 'answered') return outcome.kind === 'unanswered';
  if (outcome.answer.kind !== 'http' || question.kind !== 'http') return false;
  if (outcome.answer.status >= 500) return true;
  if (question.chat === undefined) return false;
  const { code, reachedProvider } = interpretResponse(question, outcome).meaning;
  return reachedProvider && code !== 'completed';
}

function mayHaveCaused({ factor, level }: Suspect, { question, outcome }: Observation): boolean {
  const { node, identity, provider, candidates = [], entry } = question.factors;
  const wentThroughBalancer = entry === 'balancer';
  if (factor === 'node') return node === level || wentThroughBalancer;
  if (factor === 'entry') return wentThroughBalancer;
  if (factor === 'provider') return provider === level || candidates.includes(level);
  if (factor === 'identity') return identity === level;
  return factor === 'setting' && outcome.kind === 'unanswered' && outcome.setting === level;
}

/** True if a finding may explain any failed probe: it is no mere warning, and it blames MySQL, Redis or the whole cluster. */
const mayExplainAnyFailure = ({ severity, culprits }: Finding): boolean =>
  severity !== 'warning' && culprits.some(({ factor }) => factor === 'store' || factor === 'everything');

/** The run tests the nodes' MySQL privileges with a write in a read-only transaction. This error is the expected result. */
const READ_ONLY_TRANSACTION = 'ER_CANT_EXECUTE_IN_READ_ONLY_TRANSACTION';

/** True if a healthy cluster fails the probe in this way. */
function isMeantToFail({ ctx: { contract } }: RunView, { question, outcome }: Observation): boolean {
  // An account may lack the optional grants. A denial that matters leaves a test without a result, which says so.
  if (outcome.kind === 'unanswered' && outcome.class === 'store-denied') return true;
  if (outcome.kind === 'unanswered') return question.kind === 'sql' && outcome.message.includes(READ_ONLY_TRANSACTION);
  // Some AISBF releases reload a user's configuration and then return 500 (docs/internals/aisbf 1.9).
  return question.kind === 'http' && contract.quirks.has('reload-config-fails') && question.path === contract.dashboard.reload;
}

const expectsErrorStatus = ({ ctx }: RunView, route: string | undefined): boolean =>
  ctx.cluster.routes.some(({ id, expect }) => id === route && expect.status !== 200);

export function unreportedFailures(view: RunView, { findings, explained }: Diagnosis): readonly Observation[] {
  if (findings.some(mayExplainAnyFailure)) return [];
  const failures = [...generalEvidenceIn(view.seen).all()].filter(
    (observation) => isFailedProbe(observation) && !isMeantToFail(view, observation),
  );
  if (failures.length === 0) return [];
  // A cooldown can reach nodes that no finding names, so only the suspects below account for it.
  const isReported = (testCase: JudgedCase): boolean =>
    isFailedCase(testCase) ||
    (explained.has(testCase.id) && !hitCooldown(testCase, view)) ||
    (isPassedCase(testCase) && expectsErrorStatus(view, testCase.cell.route));
  const reportedRequestKeys = new Set(view.cells.filter(isReported).flatMap(({ verdict }) => verdict.evidence));
  const suspects = findings.flatMap(({ culprits }) => culprits);
  return failures.filter(
    (failure) => !reportedRequestKeys.has(failure.question.key) && !suspects.some((suspect) => mayHaveCaused(suspect, failure)),
  );
}
