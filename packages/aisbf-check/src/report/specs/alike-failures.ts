import { uniq } from 'es-toolkit';
import { httpResponseOf } from '../../contracts/http-response.js';
import { mapByKnownKey } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { type SpecFailure, specFailures, valuesOf } from './spec-failures.js';

/** Failures that a report shows as one block. */
export interface AlikeFailures {
  readonly example: SpecFailure;
  /** These include the example. */
  readonly failures: readonly SpecFailure[];
}

const FIRST_ERROR_STATUS = 300;

/** Tests fail alike if they get the same error, or if their responses miss the same expectation. */
export function failureKindOf(judged: JudgedCase, view: RunView): string {
  const { status, reason, evidence } = judged.result;
  const { expected, received } = valuesOf(judged, view);
  const observation = view.responses.get(evidence[0] ?? '');
  const isError = observation?.outcome.kind === 'unanswered' || (httpResponseOf(observation)?.status ?? 0) >= FIRST_ERROR_STATUS;
  return `${status} ${(isError ? received : expected) ?? reason}`;
}

const sortedKey = (values: readonly unknown[]): string => JSON.stringify(uniq(values).toSorted());

/** Failures of one kind may still have two causes, if they share neither their nodes nor their responses. */
function splitByCause(ofKind: readonly SpecFailure[], view: RunView): readonly AlikeFailures[] {
  const exampleByNodes = new Map<string, SpecFailure>();
  const exampleByResponses = new Map<string, SpecFailure>();
  const failuresByExample = new Map<SpecFailure, SpecFailure[]>();
  for (const failure of ofKind) {
    const nodes = sortedKey(failure.cases.flatMap(({ test }) => test.node ?? []));
    const responses = sortedKey(failure.cases.map((judged) => valuesOf(judged, view).received));
    const example = exampleByNodes.get(nodes) ?? exampleByResponses.get(responses);
    if (example === undefined) {
      exampleByNodes.set(nodes, failure);
      exampleByResponses.set(responses, failure);
      failuresByExample.set(failure, [failure]);
    } else failuresByExample.get(example)?.push(failure);
  }
  return [...failuresByExample].map(([example, failures]) => ({ example, failures }));
}

export const alikeFailures = memoizePerObject((view: RunView): readonly AlikeFailures[] => {
  const byKind = mapByKnownKey(specFailures(view), ({ first }) => failureKindOf(first, view));
  return [...byKind.values()].flatMap((ofKind) => splitByCause(ofKind, view));
});
