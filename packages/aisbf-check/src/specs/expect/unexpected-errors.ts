import { jsonIn } from '../../contracts/captured-value.js';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { isUnidentified, refusalText } from '../../contracts/refusals.js';
import { toJson } from '../../engine/json.js';
import { isJsonList, isJsonObject } from '../../model/json-value.js';
import type { Expected } from '../../model/spec.js';
import type { Json } from '../../model/test-result.js';
import type { StepCall } from '../step-call.js';
import { VALUE_CONDITIONS } from './matchers.js';
import { type Evaluation, MET, metWithWarning } from './mismatch.js';
import { quote } from './values.js';

// A response can have the expected status and still report an error that the spec is not about.

/** True if the expectation says which error is meant. */
function statesError(expected: Expected): boolean {
  if (expected.kind !== 'body' && expected.kind !== 'json') return false;
  const readsError = expected.kind === 'body' || /error|detail/i.test(expected.expression);
  return readsError && VALUE_CONDITIONS.some((name) => name in expected.matcher);
}

function testsErrorField(expected: Expected): boolean {
  if (expected.kind === 'json') return /error|success/i.test(expected.expression) && expected.matcher.exists !== false;
  return expected.kind === 'schema' && JSON.stringify(expected.schema).includes('"error"');
}

/** Tests that a node knew the identity that it rejected. */
export function evaluateRejectedToken(
  { spec, step, identity }: StepCall,
  { request, reading: { refusal } }: ExchangeWithResponse,
): Evaluation {
  if (refusal === undefined || !isUnidentified(refusal) || request.bearer.kind !== 'identity') return MET;
  const hasOwnToken = Object.keys(request.headers ?? {}).some((name) => name.toLowerCase() === 'authorization');
  const mayHaveRevoked = spec.steps.slice(0, spec.steps.indexOf(step)).some(({ effect }) => effect === 'mutates');
  if (hasOwnToken || mayHaveRevoked || step.expect.some(statesError)) return MET;
  return {
    kind: 'met',
    cause: 'unknown-token',
    warning: `the node did not recognise the token of "${identity}" and said ${refusalText(refusal)}, so the rights of "${identity}" were not tested. Check the token. If that error is meant, expect it under json`,
  };
}

/** JSON-RPC has `error`, a failed MCP tool has `result.isError` or `result.error`, and the dashboard has `success: false`. */
function errorIn(reply: Json | undefined): Json | undefined {
  if (!isJsonObject(reply)) return undefined;
  const { error, isError, success, result } = reply;
  if (error) return error;
  return isError === true || success === false ? reply : errorIn(result);
}

const isRpcReply = (item: Json): boolean => isJsonObject(item) && 'jsonrpc' in item;

export function evaluateErrorInBody({ spec, step }: StepCall, { request, http }: ExchangeWithResponse): Evaluation {
  if (request.chat !== undefined || spec.cleanup.includes(step)) return MET;
  const mayHideError = http.status < 300 && /"(error|isError|success)"/.test(http.body);
  if (!mayHideError) return MET;
  if (step.expect.some(testsErrorField) || step.expect.some(statesError)) return MET;
  const body = toJson(jsonIn(http));
  const replies = isJsonList(body) ? body.filter(isRpcReply) : [body];
  const error = replies.map(errorIn).find(Boolean);
  if (error === undefined) return MET;
  return metWithWarning(
    `the status is ${http.status}, but the body reports the error ${quote(error)}. Remove its cause. If that error is meant, expect it under json`,
  );
}
