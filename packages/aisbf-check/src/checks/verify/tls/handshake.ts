import { end, type Judging, observe } from '../../../engine/judging.js';
import { unknown } from '../../../engine/results.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { Observation, TlsResponse } from '../../../model/observation.js';
import type { TlsRequest } from '../../../model/probe-request.js';

export interface Handshake {
  readonly answer: TlsResponse;
  readonly observation: Observation;
}

/** Ends the test case if the handshake did not take place. */
export function* handshake(request: TlsRequest): Judging<Handshake> {
  const observation = yield* observe(request);
  const { outcome } = observation;
  const noResponse = withoutResponse(request, outcome);
  if (noResponse !== undefined) end(noResponse);
  if (outcome.kind === 'answered' && outcome.answer.kind === 'tls') return { answer: outcome.answer, observation };
  const reason = `${request.key} did not end in a handshake`;
  return end(unknown('inconclusive', reason, [request.key], { because: 'foreign-answer' }));
}
