import { pauseAfter } from '../../../checks/core/retries.js';
import { shows } from '../../../checks/core/sight.js';
import type { ConvergenceResponse, Outcome, Watched } from '../../../model/observation.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import type { Change, ConvergenceRequest, Step, Watcher } from '../../../model/probe-request.js';
import { forbiddenEffect, withheld } from '../../scheduler/permissions.js';
import type { Session } from '../../session.js';
import { knownSilence } from '../../targets/database-lookups.js';
import { pause } from '../pause.js';
import { safeOutcome } from '../safe-outcome.js';
import { sendAnyway } from '../send-cleanup.js';
import { interrupted, sendUnrecorded, type Tried } from '../send-http.js';
import { readWithin, runStatement } from '../send-store.js';
import { mayHaveArrived, succeeded, Teardown } from './teardown.js';

/**
 * Makes changes and watches them arrive: setup, then change after change, each asked for of all nodes at once, then teardown. Teardown
 * runs whatever happened, also when the run is interrupted.
 */
export async function runConvergence(session: Session, request: ConvergenceRequest): Promise<void> {
  const fromMs = session.now();
  const instead = forbiddenEffect(request, session.cluster.allow) ?? interrupted(session) ?? unpaid(session, request);
  if (instead) {
    session.observe(request, instead, fromMs);
    return;
  }
  const problems: string[] = [];
  const changes: Made[] = [];
  const teardown = new Teardown(session, request);
  const failed = await inTurn(request.setup, (step) => make(session, step));
  try {
    if (failed === undefined) await changeAll(session, request, teardown, changes);
  } finally {
    if (changes.some(({ made }) => mayHaveArrived(made))) {
      const send = (step: Step) => (step.kind === 'sql' ? safeOutcome(() => runStatement(session, step)) : sendAnyway(session, step));
      problems.push(...(await teardown.run(send, whyStillStored(request, changes))));
      await sendAfterwards(session, request);
    }
    session.observe(request, failed ?? { kind: 'answered', answer: { kind: 'convergence', changes, problems } }, fromMs);
  }
}

type Made = ConvergenceResponse['changes'][number];

/** Before anything is written: it must be payable to ask everybody once about everything. */
function unpaid(session: Session, { changes }: ConvergenceRequest): Outcome | undefined {
  const sent = changes.flatMap(({ watchers }) => watchers.flatMap(({ first = [], ask: send }) => [...first, send]));
  const once = sent.filter((step) => step.kind === 'http');
  const lack = session.budget.lacksFor(once);
  return lack === undefined ? undefined : withheld('budget', lack);
}

/** The first outcome that is not a success; undefined where all are. */
async function inTurn(steps: readonly Step[], take: (step: Step) => Promise<Outcome>): Promise<Outcome | undefined> {
  for (const step of steps) {
    const outcome = await take(step);
    if (!succeeded(outcome)) return outcome;
  }
  return undefined;
}

async function make(session: Session, step: Step): Promise<Outcome> {
  if (step.kind === 'sql') return safeOutcome(() => runStatement(session, step));
  const { outcome, fromMs, sent } = await sendUnrecorded(session, step);
  return session.observe(step, outcome, fromMs, sent).outcome;
}

/** Nobody can show what was not done: a statement that met no row, a form that was refused. */
const tookEffect = (made: Outcome): boolean =>
  succeeded(made) && !(made.kind === 'answered' && made.answer.kind === 'sql' && made.answer.affected === 0);

/** @param done filled change by change, so that it holds what came before a failure of ours */
async function changeAll(
  session: Session,
  { changes }: ConvergenceRequest,
  teardown: Teardown<ConvergenceRequest>,
  done: Made[],
): Promise<void> {
  const lost = new Set(session.cluster.nodes.flatMap(({ id }) => (session.slowPlaces.isSlow(id) ? [id] : [])));
  for (const change of changes) {
    // If a save were aborted, the node could still store it after the teardown.
    session.uninterruptible.add(change.make.key);
    const made = await teardown.write(change.make, () => make(session, change.make));
    const watched = tookEffect(made) ? await watchAll(session, change, lost) : [];
    done.push({ name: change.name, made, watched });
    for (const { node, shown } of watched) if (shown === undefined && node !== undefined) lost.add(node);
    if (!tookEffect(made) || session.signal.aborted) return;
  }
}

function watchAll(session: Session, { watchers, withinMs }: Change, lost: ReadonlySet<string>): Promise<Watched[]> {
  const changedMs = session.now();
  const left = watchers.filter(({ node }) => node === undefined || !lost.has(node));
  return Promise.all(left.map((watcher) => watch(session, watcher, changedMs, withinMs)));
}

async function watch(session: Session, watcher: Watcher, changedMs: number, withinMs: number): Promise<Watched> {
  const { node, first = [], ask: send, until, meanwhile } = watcher;
  for (let probed = 1; ; probed++) {
    for (const request of first) await make(session, request);
    const { outcome, fromMs, sent } = await look(session, send);
    const cameMs = session.now() - changedMs;
    const sentMs = fromMs - changedMs;
    const shown = shows(send, outcome, until);
    const over = sentMs >= withinMs || session.signal.aborted || !shows(send, outcome, meanwhile);
    if (shown || over) {
      session.observe(send, outcome, fromMs, sent);
      return {
        ...omitUndefined({ node }),
        asked: probed,
        lastMs: sentMs,
        ...(shown ? { shown: { askedMs: sentMs, cameMs } } : {}),
      };
    }
    await pause(Math.min(pauseAfter(probed), Math.max(1, withinMs - cameMs)), session.signal);
  }
}

/** Asked and not yet recorded: of many alike the last one is. */
async function look(session: Session, step: Step): Promise<Tried> {
  if (step.kind === 'http') return sendUnrecorded(session, step);
  const fromMs = session.now();
  return { outcome: interrupted(session) ?? (await safeOutcome(() => readWithin(session, step))), fromMs, sent: { attempt: 1 } };
}

/** Detects a removal that succeeded by its response, while the database kept showing the row for the whole declared time. */
function whyStillStored({ changes, teardown }: ConvergenceRequest, done: readonly Made[]): string | undefined {
  const removal = changes.find(({ make }) => teardown.some(({ key }) => key === make.key));
  const database = done.find(({ name }) => name === removal?.name)?.watched.find(({ node }) => node === undefined);
  if (removal === undefined || database === undefined || database.shown !== undefined || database.lastMs < removal.withinMs)
    return undefined;
  return `the database still held it ${removal.withinMs / 1000} s after the node confirmed its removal`;
}

/** Nodes that do not respond at all are left out: the data is removed already. */
async function sendAfterwards(session: Session, { afterwards }: ConvergenceRequest): Promise<void> {
  for (const request of afterwards) {
    const silent = knownSilence(session.reach, request, session.cluster);
    if (silent === undefined) await sendAnyway(session, request);
    else session.observe(request, silent, session.now());
  }
}
