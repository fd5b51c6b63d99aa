import { meetsResponseCondition } from '../../../engine/response-condition.js';
import { pauseMsAfterPolls } from '../../../engine/retries.js';
import type { ConvergenceResponse, Outcome, Watched } from '../../../model/observation.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import type { Change, ConvergenceRequest, Step, Watcher } from '../../../model/probe-request.js';
import { skipIfEffectForbidden, withheldOutcome } from '../../scheduler/permissions.js';
import type { Session } from '../../session.js';
import { isAlwaysSlow } from '../../targets/slow-targets.js';
import { knownFailure } from '../../targets/unreachable-targets.js';
import { poll } from '../poll.js';
import { safeOutcome } from '../safe-outcome.js';
import { sendCleanupRequest } from '../send-cleanup.js';
import { type SentRequest, sendUnrecorded, skipIfInterrupted } from '../send-http.js';
import { readInSequence, runStatement } from '../send-store.js';
import { cleanUpThroughOtherNodes } from './other-nodes.js';
import { mayHaveArrived, succeeded, Teardown } from './teardown.js';

/** The teardown runs even after an interruption. */
export async function runConvergence(session: Session, request: ConvergenceRequest): Promise<void> {
  const fromMs = session.now();
  const skipped =
    skipIfEffectForbidden(request, session.cluster.allow) ??
    skipIfInterrupted(session) ??
    session.depth?.skipIfOutOfTime(request) ??
    skipIfOverBudget(session, request);
  if (skipped) {
    session.observe(request, skipped, fromMs);
    return;
  }
  const problems: string[] = [];
  const changes: ChangeResult[] = [];
  const teardown = new Teardown(session, request);
  const setupFailure = await runUntilFailure(request.setup, (step) => sendStep(session, step));
  try {
    if (setupFailure === undefined) await changeAll(session, request, teardown, changes);
  } finally {
    if (changes.some(({ made }) => mayHaveArrived(made))) {
      const send = (step: Step) =>
        step.kind === 'sql' ? safeOutcome(() => runStatement(session, step)) : sendCleanupRequest(session, step);
      problems.push(...(await teardown.run(send, whyStillStored(request, changes), (step) => removeElsewhere(session, request, step))));
      await sendAfterwards(session, request);
    }
    session.observe(request, setupFailure ?? { kind: 'answered', answer: { kind: 'convergence', changes, problems } }, fromMs);
  }
}

type ChangeResult = ConvergenceResponse['changes'][number];

/** Skips the probe before it writes anything, unless the budget covers at least one poll of each watcher. */
function skipIfOverBudget(session: Session, { changes }: ConvergenceRequest): Outcome | undefined {
  const watchers = changes.flatMap((change) => change.watchers);
  const steps = watchers.flatMap(({ first = [], ask }) => [...first, ask]);
  const httpRequests = steps.filter((step) => step.kind === 'http');
  const shortfall = session.budget.shortfallFor(httpRequests);
  return shortfall === undefined ? undefined : withheldOutcome('budget', shortfall);
}

async function runUntilFailure(steps: readonly Step[], runStep: (step: Step) => Promise<Outcome>): Promise<Outcome | undefined> {
  for (const step of steps) {
    const outcome = await runStep(step);
    if (!succeeded(outcome)) return outcome;
  }
  return undefined;
}

async function sendStep(session: Session, step: Step): Promise<Outcome> {
  if (step.kind === 'sql') return safeOutcome(() => runStatement(session, step));
  const { outcome, fromMs, sent } = await sendUnrecorded(session, step);
  return session.observe(step, outcome, fromMs, sent).outcome;
}

/** Whether a write changed something. A rejected request changes nothing, and neither does a statement that matched no row. */
function tookEffect(outcome: Outcome): boolean {
  const matchedNoRow = outcome.kind === 'answered' && outcome.answer.kind === 'sql' && outcome.answer.affected === 0;
  return succeeded(outcome) && !matchedNoRow;
}

/** Each result goes into `results` at once, so that the caller keeps the earlier ones if this throws. */
async function changeAll(
  session: Session,
  { changes }: ConvergenceRequest,
  teardown: Teardown<ConvergenceRequest>,
  results: ChangeResult[],
): Promise<void> {
  const excludedNodes = new Set(
    session.cluster.nodes.map(({ id }) => id).filter((id) => isAlwaysSlow(session.ledgers, session.ledgers.of(id))),
  );
  for (const change of changes) {
    const { make } = change;
    // If a write were aborted, the node could still store it after the teardown.
    session.uninterruptible.add(make.key);
    const writeOutcome = await teardown.write(make, () => sendStep(session, make));
    const watched = tookEffect(writeOutcome) ? await watchAll(session, change, excludedNodes) : [];
    results.push({ name: change.name, made: writeOutcome, watched });
    // A node that never showed this change is not polled for the later ones.
    for (const { node, shown } of watched) if (shown === undefined && node !== undefined) excludedNodes.add(node);
    if (!tookEffect(writeOutcome) || session.signal.aborted) return;
  }
}

function watchAll(session: Session, { watchers, withinMs }: Change, excludedNodes: ReadonlySet<string>): Promise<Watched[]> {
  const changedMs = session.now();
  const remaining = watchers.filter(({ node }) => node === undefined || !excludedNodes.has(node));
  return Promise.all(remaining.map((watcher) => watch(session, watcher, changedMs, withinMs)));
}

/** Polls one node, or the database if the watcher has no node, until the change is visible or the time is up. Records only the last poll. */
async function watch(session: Session, watcher: Watcher, changedMs: number, withinMs: number): Promise<Watched> {
  const { node, first = [], ask, until, meanwhile } = watcher;
  const last = await poll(session.signal, async (count) => {
    for (const step of first) await sendStep(session, step);
    const attempt = await sendPoll(session, ask);
    const receivedMs = session.now() - changedMs;
    const sentMs = attempt.fromMs - changedMs;
    const isShown = meetsResponseCondition(ask, attempt.outcome, until);
    return {
      result: { attempt, count, sentMs, receivedMs, isShown },
      // Polling continues only while there is time and the response still shows the old state.
      isFinal: isShown || sentMs >= withinMs || !meetsResponseCondition(ask, attempt.outcome, meanwhile),
      pauseMs: Math.min(pauseMsAfterPolls(count), Math.max(1, withinMs - receivedMs)),
    };
  });
  session.observe(ask, last.attempt.outcome, last.attempt.fromMs, last.attempt.sent);
  const shown = last.isShown ? { askedMs: last.sentMs, cameMs: last.receivedMs } : undefined;
  return { ...omitUndefined({ node }), asked: last.count, lastMs: last.sentMs, ...omitUndefined({ shown }) };
}

async function sendPoll(session: Session, step: Step): Promise<SentRequest> {
  if (step.kind === 'http') return sendUnrecorded(session, step);
  const fromMs = session.now();
  return { outcome: skipIfInterrupted(session) ?? (await safeOutcome(() => readInSequence(session, step))), fromMs, sent: { attempt: 1 } };
}

/** The database decides whether the row is gone, because a node that uses another database confirms the removal too. */
async function removeElsewhere(session: Session, { changes }: ConvergenceRequest, step: Step): Promise<boolean> {
  if (step.kind !== 'http') return false;
  const watcher = changes.find(({ make }) => make.key === step.key)?.watchers.find(({ node }) => node === undefined);
  return cleanUpThroughOtherNodes(session, step, async (outcome) => {
    if (watcher?.ask.kind !== 'sql') return succeeded(outcome);
    const { ask, until } = watcher;
    const stored = await safeOutcome(() => runStatement(session, ask));
    return stored.kind === 'answered' ? meetsResponseCondition(ask, stored, until) : succeeded(outcome);
  });
}

/** Returns a message if a node confirmed the removal of a row, but the database still held the row when the time was up. */
function whyStillStored({ changes, teardown }: ConvergenceRequest, results: readonly ChangeResult[]): string | undefined {
  // A change is the removal if its request is also a step of the teardown.
  const removal = changes.find(({ make }) => teardown.some(({ key }) => key === make.key));
  if (removal === undefined) return undefined;
  const removalResult = results.find(({ name }) => name === removal.name);
  const databaseWatch = removalResult?.watched.find(({ node }) => node === undefined);
  if (databaseWatch === undefined) return undefined;
  const isStillStored = databaseWatch.shown === undefined && databaseWatch.lastMs >= removal.withinMs;
  if (!isStillStored) return undefined;
  return `the database still held it ${removal.withinMs / 1000} s after the node confirmed its removal`;
}

/** Sends the requests that follow the teardown. Unreachable nodes are skipped, because the data is already removed. */
async function sendAfterwards(session: Session, { afterwards }: ConvergenceRequest): Promise<void> {
  for (const request of afterwards) {
    const failure = knownFailure(session.ledgers, request);
    if (failure === undefined) await sendCleanupRequest(session, request);
    else session.observe(request, failure, session.now());
  }
}
