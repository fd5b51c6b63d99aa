import { z } from 'zod';
import { completionDetails, endedAtTokenLimit, type ToolCall } from '../../contracts/completion-details.js';
import type { BeforeRedaction } from '../../model/before-redaction.js';
import { isJsonObject } from '../../model/json-value.js';
import type { HttpResponse } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { REDACTED } from '../../model/redacted.js';
import type { SpecStep } from '../../model/spec.js';
import { FORCED_CALL_DEFECTS, type ForcedCallDefect } from '../../model/spec-result.js';
import { type Evaluation, metWithWarning, mismatch } from './mismatch.js';
import { argumentsOf } from './tool-calls.js';
import { quote } from './values.js';

// Libraries get structured output by forcing a tool call. They fail on a reply without that call, so no spec needs to expect it.

/** `any` is Mistral's word for `required`. */
const forcingSchema = z.object({
  tools: z.array(z.unknown()).min(1),
  tool_choice: z.union([z.enum(['required', 'any']), z.object({ function: z.object({ name: z.string() }) })]),
  max_tokens: z.unknown().optional(),
});

const isRedacted = (text: string): boolean => new RegExp(REDACTED).test(text);

const hasBrokenArguments = (call: ToolCall): boolean => argumentsOf(call) === undefined && !isRedacted(call.arguments);

function forcedNameIn({ body }: HttpRequest): string | undefined {
  const choice = forcingSchema.safeParse(body).data?.tool_choice;
  return typeof choice === 'object' ? choice.function.name : undefined;
}

/** Returns how a completion fails the call that its chat forces, if it does. A body that the record has cut short shows no defect. */
export function forcedCallDefectOf(request: HttpRequest, http: HttpResponse): ForcedCallDefect | undefined {
  const isChat = request.chat !== undefined && request.chat.isOtherInference !== true;
  if (!isChat || http.status !== 200 || http.truncated || !forcingSchema.safeParse(request.body).success) return undefined;
  const name = forcedNameIn(request);
  const { toolCalls } = completionDetails(http);
  if (toolCalls.length === 0) return name === undefined ? 'no-call' : 'no-named-call';
  if (name !== undefined && !isRedacted(name) && toolCalls.some((call) => call.name !== name)) return 'no-named-call';
  return toolCalls.some(hasBrokenArguments) ? 'broken-arguments' : undefined;
}

/** Returns the defect that the run found before it redacted or shortened the response. Its name is the key of its outcome. */
export const recordedDefectIn = (recorded: BeforeRedaction | undefined): ForcedCallDefect | undefined =>
  FORCED_CALL_DEFECTS.find((defect) => recorded?.outcomes[defect] !== undefined);

function wasCutByRun({ action }: SpecStep, request: HttpRequest, http: HttpResponse): boolean {
  const json = action.kind === 'request' && action.body?.kind === 'json' ? action.body.value : undefined;
  const written = action.kind === 'chat' ? action.fields : json;
  const limit = forcingSchema.safeParse(request.body).data?.max_tokens;
  return limit != null && isJsonObject(written) && written['max_tokens'] == null && endedAtTokenLimit(http, limit);
}

/** @param text the content of the reply */
export function evaluateForcedCall(
  step: SpecStep,
  { request, http }: { readonly request: HttpRequest; readonly http: HttpResponse },
  defect: ForcedCallDefect,
  text = '',
): Evaluation {
  const name = forcedNameIn(request);
  const { toolCalls } = completionDetails(http);
  const other = toolCalls.find((call) => name !== undefined && call.name !== name);
  if (other === undefined && wasCutByRun(step, request, http))
    return metWithWarning('limits.maxAnswerTokens cut off the call that tool_choice forces, so it was not tested; raise that limit');
  const expected = `the call${name === undefined ? '' : ` of ${name}`} that tool_choice forces`;
  if (defect !== 'broken-arguments') return mismatch(expected, other === undefined ? `text: ${quote(text)}` : `a call of ${other.name}`);
  const broken = toolCalls.find((call) => argumentsOf(call) === undefined);
  return mismatch(`JSON arguments in ${expected}`, broken === undefined ? 'a text that is no JSON' : quote(broken.arguments));
}
