import type { Outcome } from '../model/observation.js';

/** An HTTP response as the run record stores it: secrets are redacted, and a very long body is truncated. */
export interface NodeResponse {
  readonly status: number;
  /** Header names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  readonly truncated: boolean;
  /** Parses the body. @throws if it is not JSON */
  json(): unknown;
}

/** @throws if the request was not sent, or got no response */
export function nodeResponse(requestName: string, outcome: Outcome): NodeResponse {
  if (outcome.kind === 'withheld')
    throw new Error(`Failed to send ${requestName}: ${outcome.detail}. Please raise that limit in the cluster file.`);
  if (outcome.kind === 'unanswered' || outcome.answer.kind !== 'http') {
    const why = outcome.kind === 'unanswered' ? outcome.message : 'the response is not HTTP';
    throw new Error(`Failed to ${requestName}: ${why}. Please check that the node is reachable.`);
  }
  const { status, headers, body, incomplete = false } = outcome.answer;
  const truncated = outcome.answer.truncated || incomplete;
  const json = (): unknown => {
    try {
      return JSON.parse(body);
    } catch (cause) {
      const why = truncated ? 'truncated' : 'not JSON';
      throw new Error(`Failed to parse ${requestName}: the response (HTTP ${status}) is ${why}. Please read its body as text.`, { cause });
    }
  };
  return { status, headers, body, truncated, json };
}
