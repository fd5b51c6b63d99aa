import type { RunEvent, RunRecord } from './events.js';

export function* runEvents(record: RunRecord): Iterable<RunEvent> {
  const { started, decided, planned, observations, repeated = [], judged = [], ended, merged } = record;
  if (merged !== undefined) {
    for (const part of merged.parts) yield* runEvents(part);
    return;
  }
  yield started;
  if (decided !== undefined) yield decided;
  if (planned !== undefined) yield planned;
  for (const observation of observations) yield { type: 'observed', observation };
  yield* repeated;
  yield* judged;
  if (ended !== undefined) yield ended;
}
