import { toJson } from '../../engine/json.js';
import { requestKey } from '../../model/key.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import type { StepSource } from '../../model/step-options.js';
import type { Json } from '../../model/test-result.js';
import { requestParts } from './http-request.js';
import { buildReadRequest, isStoreAction } from './store-request.js';

/** Rebuilds a sent request whose variables turned out to hold a secret. It gets the key that `judge` computes from the redacted variables. */
export function withRedactedVariables(request: ProbeRequest, source: StepSource, redact: (value: Json) => Json): ProbeRequest {
  const { action } = source.step;
  if (isStoreAction(action)) return { ...buildReadRequest(action, source), ...omitUndefined({ step: request.step }) };
  if (request.kind !== 'http') return request;
  const body = request.body === undefined ? {} : { body: redact(toJson(request.body)) };
  if (action.kind === 'chat') return { ...request, ...body };
  const parts = requestParts(action, source.variables);
  const { to, bearer, jar } = request;
  const key = requestKey({ to, bearer, ...omitUndefined({ jar }), method: parts.method, path: parts.path, nth: source.id });
  return { ...request, ...parts, ...body, key };
}
