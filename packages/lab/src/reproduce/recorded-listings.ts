import type { Contract, RunView } from 'aisbf-check';

/**
 * The providers, rotations and autoselects that the nodes listed in a recorded run. These are the 3 kinds of models in AISBF.
 * A list is empty if the run did not request the list, or if the nodes rejected the request.
 */
export interface RecordedListings {
  readonly providers: ReturnType<Contract['providersOf']>;
  readonly rotations: ReturnType<Contract['rotationsOf']>;
  readonly autoselects: ReturnType<Contract['autoselectsOf']>;
}

/** Returns the parsed body that most nodes returned for a path. A node that differs may be the faulty one. */
function mostCommonBody({ record: { observations } }: RunView, path: string): unknown {
  const countByBody = new Map<string, number>();
  for (const { question: request, outcome } of observations) {
    const isGetOfPath = request.kind === 'http' && request.method === 'GET' && request.path === path;
    if (!isGetOfPath || outcome.kind !== 'answered') continue;
    const { answer: response } = outcome;
    if (response.kind !== 'http') continue;
    const isCompleteSuccess = response.status === 200 && !response.truncated;
    if (isCompleteSuccess) countByBody.set(response.body, (countByBody.get(response.body) ?? 0) + 1);
  }
  const [mostCommon] = [...countByBody].toSorted(([, leftCount], [, rightCount]) => rightCount - leftCount);
  if (mostCommon === undefined) return undefined;
  const [body] = mostCommon;
  try {
    return JSON.parse(body);
  } catch {
    // The body is not JSON (an HTML page, for example), so it lists nothing.
    return undefined;
  }
}

/** Extracts the nodes' providers, rotations and autoselects from a recorded run. */
export function recordedListings(view: RunView): RecordedListings {
  // A `Contract` describes the API of an AISBF release: its paths, and how to parse its responses.
  const { contract } = view.ctx;
  const { providers, rotations, autoselects } = contract.endpoints;
  return {
    providers: contract.providersOf(mostCommonBody(view, providers.path)),
    rotations: contract.rotationsOf(mostCommonBody(view, rotations.path)),
    autoselects: contract.autoselectsOf(mostCommonBody(view, autoselects.path)),
  };
}
