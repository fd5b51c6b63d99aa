import type { Observation, Outcome } from '../model/observation.js';
import type { BracketRequest, ConvergenceRequest, ProbeRequest } from '../model/probe-request.js';
import { bracketKey, convergenceKey } from '../model/series-key.js';
import { EARLIER_PROBES, type EarlierProbe } from './earlier-probes.js';

type Migrations = readonly EarlierProbe[];

export const titleOf = (key: string): string => key.replace(/ #[0-9a-f]+$/, '');

function migrateKey<Q extends ProbeRequest>(recorded: Q, migrations: Migrations): Q {
  for (const { keyOf } of migrations) {
    const key = keyOf(recorded);
    if (key !== undefined) return { ...recorded, key };
  }
  return recorded;
}

function migrateBracket(recorded: BracketRequest, migrations: Migrations): BracketRequest {
  const steps = {
    setup: recorded.setup.map((step) => migrateKey(step, migrations)),
    before: recorded.before.map((step) => migrateKey(step, migrations)),
    stimuli: recorded.stimuli.map((step) => migrateKey(step, migrations)),
    after: recorded.after.map((step) => ({ ...step, read: migrateKey(step.read, migrations) })),
    teardown: recorded.teardown.map((step) => migrateKey(step, migrations)),
  };
  const title = titleOf(recorded.key);
  // The key is recomputed only if the old key was computed from the steps.
  const isKeyFromSteps = recorded.key === bracketKey(title, recorded);
  return isKeyFromSteps ? { ...recorded, ...steps, key: bracketKey(title, steps) } : recorded;
}

function migrateConvergence(recorded: ConvergenceRequest, migrations: Migrations): ConvergenceRequest {
  const steps = {
    setup: recorded.setup.map((step) => migrateKey(step, migrations)),
    changes: recorded.changes.map((change) => ({
      ...change,
      make: migrateKey(change.make, migrations),
      watchers: change.watchers.map((watcher) => ({ ...watcher, ask: migrateKey(watcher.ask, migrations) })),
    })),
    teardown: recorded.teardown.map((step) => migrateKey(step, migrations)),
  };
  const title = titleOf(recorded.key);
  const isKeyFromSteps = recorded.key === convergenceKey(title, recorded);
  return isKeyFromSteps ? { ...recorded, ...steps, key: convergenceKey(title, steps) } : recorded;
}

function migrateProbe(recorded: ProbeRequest, migrations: Migrations): ProbeRequest {
  const probe = migrateKey(recorded, migrations);
  if (probe.kind === 'bracket') return migrateBracket(probe, migrations);
  return probe.kind === 'convergence' ? migrateConvergence(probe, migrations) : probe;
}

function migrateOutcome(recorded: ProbeRequest, outcome: Outcome, migrations: Migrations): Outcome {
  const migrateRows = migrations.find(({ keyOf }) => keyOf(recorded) !== undefined)?.rows;
  if (migrateRows === undefined) return outcome;
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'sql') return outcome;
  return { ...outcome, answer: { ...outcome.answer, rows: migrateRows(outcome.answer.rows) } };
}

/** Migrates an observation from the record of an earlier version, so that it has the key under which the current checks look for it. */
export const migrateObservation = (recorded: Observation, migrations: Migrations = EARLIER_PROBES): Observation => ({
  ...recorded,
  question: migrateProbe(recorded.question, migrations),
  outcome: migrateOutcome(recorded.question, recorded.outcome, migrations),
});
