import type { Contract, RunView } from 'aisbf-check';

/** What the nodes of a recorded run listed. A list is empty if the run did not request it or the request was rejected. */
export interface RecordedListings {
  readonly providers: ReturnType<Contract['providersOf']>;
  readonly rotations: ReturnType<Contract['rotationsOf']>;
  readonly autoselects: ReturnType<Contract['autoselectsOf']>;
}

/** Returns the parsed body that most nodes returned for a path. A node that differs may be the faulty one. */
function mostCommonBody({ record: { observations } }: RunView, path: string): unknown {
  const counts = new Map<string, number>();
  for (const { question, outcome } of observations) {
    if (question.kind !== 'http' || question.method !== 'GET' || question.path !== path || outcome.kind !== 'answered') continue;
    const { answer } = outcome;
    if (answer.kind === 'http' && answer.status === 200 && !answer.truncated) counts.set(answer.body, (counts.get(answer.body) ?? 0) + 1);
  }
  const [mostCommon] = [...counts].toSorted(([, a], [, b]) => b - a);
  try {
    return mostCommon === undefined ? undefined : JSON.parse(mostCommon[0]);
  } catch {
    // The body is not JSON (an HTML page, for example), so it lists nothing.
    return undefined;
  }
}

/** Extracts the nodes' providers, rotations and autoselects from a recorded run. */
export function recordedListings(view: RunView): RecordedListings {
  const { contract } = view.ctx;
  const { providers, rotations, autoselects } = contract.endpoints;
  return {
    providers: contract.providersOf(mostCommonBody(view, providers.path)),
    rotations: contract.rotationsOf(mostCommonBody(view, rotations.path)),
    autoselects: contract.autoselectsOf(mostCommonBody(view, autoselects.path)),
  };
}
