import { responseView } from '../../../contracts/http-response.js';
import { withSettingsOnly } from '../../../contracts/provider-settings.js';
import { switchesSchema } from '../../../contracts/rotation-switches.js';
import type { Outcome } from '../../../model/observation.js';
import type { ProbeRequest } from '../../../model/probe-request.js';

/** Reduces a node's providers or rotations to what the run needs. A body that is cut off or malformed may hold keys too, so none of it is kept. */
export function withoutProviderKeys(request: ProbeRequest, outcome: Outcome): Outcome {
  if (request.kind !== 'http' || request.readsProviderSettings !== true) return outcome;
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'http') return outcome;
  const { answer } = outcome;
  const isRefusal = answer.status >= 400 && answer.status < 500;
  if (isRefusal) return outcome;
  const { json } = responseView(answer);
  return { ...outcome, answer: { ...answer, body: JSON.stringify(withSettingsOnly(json) ?? switchesSchema.safeParse(json).data) ?? '' } };
}
