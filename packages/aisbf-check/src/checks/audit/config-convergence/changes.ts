import { refusalText } from '../../../contracts/refusals.js';
import { type Judging, observe, valueOrEarlyResult } from '../../../engine/judging.js';
import { meetsResponseCondition } from '../../../engine/response-condition.js';
import { responseUnlessRateLimited } from '../../../engine/response-unless-rate-limited.js';
import { fail, notEvaluated, pass, unknown } from '../../../engine/results.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { ConvergenceResponse, Outcome } from '../../../model/observation.js';
import type { Change, ConvergenceRequest, Watcher } from '../../../model/probe-request.js';
import type { ProbeResult, TestResult } from '../../../model/test-result.js';
import { canaryVanishedResult } from '../../verify/shared-database/canary-row.js';

export interface ChangeKind {
  readonly code: 'change-not-seen' | 'row-vanished';
  readonly data: {
    /** The first change that the node did not show. */
    readonly change: string;
    /** The time that a node has to show each change. */
    readonly withinMs: number;
    /** When the node showed each change, or null if it never did. */
    readonly changes: readonly { readonly change: string; readonly shownMs: number | null }[];
    readonly kind: 'user';
  };
}

type ChangeOutcome = ConvergenceResponse['changes'][number];

/** The wording and the special cases of one kind of change. */
export interface ChangeRules {
  /** Maps the name of a change to what a node must do, for use after "did not": `know a new token`. */
  readonly expectations: Readonly<Record<string, string>>;
  /** Judges a response that shows neither the old nor the new state. If it returns undefined, the response is reported as unexpected. */
  readonly judgeUnexpected?: (watcher: Watcher, status: number) => ProbeResult | undefined;
  /** Is called if a node still shows the old state. Returns a result if the node is not at fault for that, otherwise undefined. */
  readonly explainOldState?: (watcher: Watcher) => Judging<ProbeResult | undefined>;
  /** If true, a rejected request is an authentication failure and not one of the states being watched. */
  readonly requiresAccess?: true;
}

const timingsOf = (changes: readonly Change[], outcomes: readonly ChangeOutcome[], node: string): ChangeKind['data']['changes'] =>
  changes.map(({ name }) => {
    const changeOutcome = outcomes.find((outcome) => outcome.name === name);
    const polling = changeOutcome?.watched.find((polled) => polled.node === node);
    return { change: name, shownMs: polling?.shown?.cameMs ?? null };
  });

const matchedNoRow = (outcome: Outcome): boolean =>
  outcome.kind === 'answered' && outcome.answer.kind === 'sql' && outcome.answer.affected === 0;

function judgeFailedWrite({ make }: Change, outcome: Outcome): ProbeResult | undefined {
  const noResponse = withoutResponse(make, outcome);
  // A write that fails says nothing about the nodes, so it is inconclusive rather than a failure.
  if (noResponse !== undefined) return noResponse.status === 'fail' ? { ...noResponse, status: 'unknown' } : noResponse;
  if (outcome.kind !== 'answered') return undefined;
  const { answer } = outcome;
  if (matchedNoRow(outcome)) return unknown('query-failed', 'the statement matched no row', [make.key]);
  if (answer.kind === 'http' && (answer.status < 200 || answer.status > 299))
    return unknown('query-failed', `the change got status ${answer.status}`, [make.key], { status: answer.status });
  return undefined;
}

/**
 * Judges a node that did not show a change.
 * @param lastPollMs how long after the change the node was last polled
 */
function* judgeMissedChange(
  { name, withinMs }: Change,
  watcher: Watcher,
  lastPollMs: number,
  rules: ChangeRules,
): Judging<TestResult<ChangeKind>> {
  const { node, ask, meanwhile } = watcher;
  // The probe has already recorded the response to the last poll, so this call only looks it up.
  const { http, reading, observation } = yield* responseUnlessRateLimited(ask);
  const { status } = http;
  const evidence = [ask.key];
  if (meetsResponseCondition(ask, observation.outcome, meanwhile)) {
    if (lastPollMs < withinMs)
      return notEvaluated('withheld', 'the run was interrupted before the change was due', evidence, { because: 'interrupted' });
    const explanation = rules.explainOldState === undefined ? undefined : yield* rules.explainOldState(watcher);
    if (explanation !== undefined) return explanation;
    const reason = `${node} did not ${rules.expectations[name] ?? `show ${name}`} within ${withinMs / 1000} s`;
    return fail('change-not-seen', reason, evidence, { change: name, status });
  }
  const unexpected = rules.judgeUnexpected?.(watcher, status);
  if (unexpected !== undefined) return unexpected;
  const { refusal } = reading;
  if (rules.requiresAccess === true && refusal !== undefined)
    return fail('refused', `${node} rejected the request for the change: ${refusalText(refusal)}`, evidence, {
      refusal,
      status,
      kind: 'user',
    });
  const statusReason = `${node} returned ${status} to the request for the change`;
  // A poll normally gets 200 or 403, so with these statuses only the body can be wrong.
  return status === 200 || status === 403
    ? fail('garbage', `${statusReason}, with an unexpected body`, evidence, { status })
    : fail('unexpected-status', statusReason, evidence, { status });
}

function* judgeFirstMissed(
  changes: readonly Change[],
  outcomes: readonly ChangeOutcome[],
  node: string,
  rules: ChangeRules,
): Judging<TestResult<ChangeKind> | undefined> {
  for (const change of changes) {
    const changeOutcome = outcomes.find(({ name }) => name === change.name);
    if (changeOutcome === undefined) return notEvaluated('withheld', `${change.name} was not tried`, [], { because: 'not-asked' });
    const writeFailure = judgeFailedWrite(change, changeOutcome.made);
    if (writeFailure !== undefined) return writeFailure;
    const watcher = change.watchers.find((candidate) => candidate.node === node);
    const polling = changeOutcome.watched.find((candidate) => candidate.node === node);
    if (watcher === undefined || polling === undefined)
      return notEvaluated('withheld', `${node} was not probed`, [], { because: 'not-asked' });
    if (polling.shown === undefined) return yield* judgeMissedChange(change, watcher, polling.lastMs, rules);
  }
  return undefined;
}

/** Makes the changes, once for all nodes, and judges whether one node showed each of them in time. */
export function* judgeChanges(request: ConvergenceRequest, node: string, rules: ChangeRules): Judging<TestResult<ChangeKind>> {
  const { outcome } = yield* observe(request);
  const noResponse = withoutResponse(request, outcome);
  if (noResponse !== undefined) return noResponse;
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'convergence')
    return unknown('inconclusive', 'the changes got no usable response', [request.key], { because: 'foreign-answer' });
  const { changes } = request;
  const outcomes = outcome.answer.changes;
  // The first change inserts a row. If a later statement matches no row, something else has deleted that row.
  if (outcomes.slice(1).some((change) => matchedNoRow(change.made))) return canaryVanishedResult(request.key);
  const withinMs = changes[0]?.withinMs ?? 0;
  const nodeWatchers = changes.flatMap(({ watchers }) => watchers).filter((watcher) => watcher.node === node);
  const pollKeys = nodeWatchers.map(({ ask }) => ask.key);
  const missed = yield* valueOrEarlyResult(judgeFirstMissed(changes, outcomes, node, rules));
  const result: TestResult<ChangeKind> = missed ?? pass(`${node} shows every change within ${withinMs / 1000} s`, pollKeys);
  const data = { withinMs, changes: timingsOf(changes, outcomes, node), ...result.data };
  return { ...result, evidence: [...result.evidence, request.key], data };
}
