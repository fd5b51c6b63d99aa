import type { Observation, Outcome } from '../model/observation.js';
import type { BracketRequest, ConvergenceRequest, ProbeRequest } from '../model/probe-request.js';
import { bracketKey, convergenceKey } from '../model/series-key.js';
import { EARLIER_PROBES, type EarlierProbe } from './earlier-probes.js';

type Earlier = readonly EarlierProbe[];

/** A key without what follows from the parts of its probe. */
export const titleOf = (key: string): string => key.replace(/ #[0-9a-f]+$/, '');

function single<Q extends ProbeRequest>(recorded: Q, earlier: Earlier): Q {
  for (const { keyOf } of earlier) {
    const key = keyOf(recorded);
    if (key !== undefined) return { ...recorded, key };
  }
  return recorded;
}

function bracket(recorded: BracketRequest, earlier: Earlier): BracketRequest {
  const parts = {
    setup: recorded.setup.map((one) => single(one, earlier)),
    before: recorded.before.map((one) => single(one, earlier)),
    stimuli: recorded.stimuli.map((one) => single(one, earlier)),
    after: recorded.after.map((step) => ({ ...step, read: single(step.read, earlier) })),
    teardown: recorded.teardown.map((one) => single(one, earlier)),
  };
  const title = titleOf(recorded.key);
  return recorded.key === bracketKey(title, recorded) ? { ...recorded, ...parts, key: bracketKey(title, parts) } : recorded;
}

function convergence(recorded: ConvergenceRequest, earlier: Earlier): ConvergenceRequest {
  const parts = {
    setup: recorded.setup.map((one) => single(one, earlier)),
    changes: recorded.changes.map((change) => ({
      ...change,
      make: single(change.make, earlier),
      watchers: change.watchers.map((watcher) => ({ ...watcher, ask: single(watcher.ask, earlier) })),
    })),
    teardown: recorded.teardown.map((one) => single(one, earlier)),
  };
  const title = titleOf(recorded.key);
  return recorded.key === convergenceKey(title, recorded) ? { ...recorded, ...parts, key: convergenceKey(title, parts) } : recorded;
}

/** The key of a series follows from those of its parts, so that a statement in other words gives the whole another one. */
function probeToday(recorded: ProbeRequest, earlier: Earlier): ProbeRequest {
  const own = single(recorded, earlier);
  if (own.kind === 'bracket') return bracket(own, earlier);
  return own.kind === 'convergence' ? convergence(own, earlier) : own;
}

function outcomeToday(recorded: ProbeRequest, outcome: Outcome, earlier: Earlier): Outcome {
  const rows = earlier.find(({ keyOf }) => keyOf(recorded) !== undefined)?.rows;
  if (rows === undefined || outcome.kind !== 'answered' || outcome.answer.kind !== 'sql') return outcome;
  return { ...outcome, answer: { ...outcome.answer, rows: rows(outcome.answer.rows) } };
}

/** What a record holds of a probe, under the key by which today's checks look for it. */
export const inTodaysWords = (recorded: Observation, earlier: Earlier = EARLIER_PROBES): Observation => ({
  ...recorded,
  question: probeToday(recorded.question, earlier),
  outcome: outcomeToday(recorded.question, recorded.outcome, earlier),
});
