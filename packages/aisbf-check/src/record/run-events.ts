import type { RunEvent, RunRecord } from './events.js';

export function* runEvents(record: RunRecord): Iterable<RunEvent> {
  const { started, decided: contractDecision, planned, observations, repeated = [], judged: storedResults = [], ended, merged } = record;
  if (merged !== undefined) {
    for (const part of merged.parts) yield* runEvents(part);
    return;
  }
  yield started;
  if (contractDecision !== undefined) yield contractDecision;
  if (planned !== undefined) yield planned;
  for (const observation of observations) yield { type: 'observed', observation };
  yield* repeated;
  yield* storedResults;
  if (ended !== undefined) yield ended;
}
