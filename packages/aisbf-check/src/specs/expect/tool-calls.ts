import { z } from 'zod';
import { completionDetails, type ToolCall } from '../../contracts/completion-details.js';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { orSlowPattern, SlowPatternError } from '../../contracts/user-pattern.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { REDACTED } from '../../model/redacted.js';
import type { ExpectedOf } from '../../model/spec.js';
import { messageOf } from '../../record/record-error.js';
import { compileJsonSchema } from '../json-schema.js';
import { fillExpression, fillMatcher, type Variables } from '../variables.js';
import { allOf, type Evaluation, MET, metWithWarning, mismatch } from './mismatch.js';
import { evaluateSelected } from './selected-value.js';
import { parsedOrUndefined, quote } from './values.js';

const toolSchema = z.object({ function: z.object({ name: z.string(), parameters: z.record(z.string(), z.json()).catch({}) }) });
const offerSchema = z.object({ tools: z.array(toolSchema) });

const argumentsOf = (call: ToolCall) => parsedOrUndefined(call.arguments === '' ? '{}' : call.arguments);

export function evaluateAgainstTool(call: ToolCall, { body }: HttpRequest): Evaluation {
  const values = argumentsOf(call);
  if (values === undefined) return mismatch(`a call of ${call.name} with JSON arguments`, quote(call.arguments));
  const tools = offerSchema.safeParse(body).data?.tools.map((tool) => tool.function) ?? [];
  if (tools.length === 0) return MET;
  const tool = tools.find(({ name }) => name === call.name);
  if (tool === undefined)
    return mismatch(`a call of an offered tool (${tools.map(({ name }) => name).join(', ')})`, `a call of ${call.name}`);
  try {
    const [violation] = compileJsonSchema(tool.parameters, { ignoresUnknownKeywords: true })(values);
    if (violation === undefined) return MET;
    return mismatch(
      `arguments that fit the parameters of ${call.name}`,
      `${quote(values)} (${violation.path || 'it'} ${violation.message})`,
    );
  } catch (error) {
    if (error instanceof SlowPatternError) throw error;
    return metWithWarning(
      `the call is not checked against the parameters of ${call.name}, which are no valid JSON Schema: ${messageOf(error)}`,
    );
  }
}

export function evaluateArguments(call: ToolCall, expected: ExpectedOf<'toolCall'>, variables: Variables): Evaluation {
  const values = argumentsOf(call) ?? null;
  return allOf(
    Object.entries(expected.arguments ?? {}).map(([template, matcher]) => {
      const expression = fillExpression(template, variables);
      const evaluation = evaluateSelected(`argument ${expression} of ${call.name}`, expression, values, fillMatcher(matcher, variables));
      return evaluation.kind === 'mismatch' ? { ...evaluation, received: `${evaluation.received} in ${quote(values)}` } : evaluation;
    }),
  );
}

/** A spec without `toolCall` may not care about the calls, so a call that breaks its tool is only a warning there. */
export function evaluateUnexpectedCalls({ request, http }: ExchangeWithResponse): Evaluation {
  if (request.chat === undefined || !offerSchema.safeParse(request.body).success) return MET;
  // A redacted argument no longer shows whether it fitted.
  const calls = completionDetails(http).toolCalls.filter((call) => !new RegExp(REDACTED).test(call.arguments));
  const evaluation = orSlowPattern(() => allOf(calls.map((call) => evaluateAgainstTool(call, request))));
  if (evaluation instanceof SlowPatternError) return metWithWarning(evaluation.message);
  if (evaluation.kind !== 'mismatch') return MET;
  return metWithWarning(`expected ${evaluation.expected}, got ${evaluation.received}: add toolCall to make that a failure`);
}
