import { end, type Judging, observe } from '../../../engine/judging.js';
import { unknown } from '../../../engine/results.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { Observation, TlsResponse } from '../../../model/observation.js';
import type { TlsRequest } from '../../../model/probe-request.js';

export interface Handshake {
  /** The server presented these certificates and this TLS version. */
  readonly answer: TlsResponse;
  /** The recorded probe, which includes the time of the handshake. */
  readonly observation: Observation;
}

/** Performs a TLS handshake and returns what the server presented. Ends the test case if the handshake did not take place. */
export function* handshake(request: TlsRequest): Judging<Handshake> {
  const observation = yield* observe(request);
  const { outcome } = observation;
  const noResponse = withoutResponse(request, outcome);
  if (noResponse !== undefined) end(noResponse);
  if (outcome.kind === 'answered' && outcome.answer.kind === 'tls') return { answer: outcome.answer, observation };
  const reason = `${request.key} did not end in a handshake`;
  // `foreign-answer` means that the response is of another kind than the request.
  return end(unknown('inconclusive', reason, [request.key], { because: 'foreign-answer' }));
}
