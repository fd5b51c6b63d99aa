import { maxBy } from 'es-toolkit';
import { z } from 'zod';
import { completionDetails } from '../../contracts/completion-details.js';
import { errorTextIn } from '../../contracts/error-message.js';
import { readStream } from '../../contracts/event-stream.js';
import { exchangeOf, hasResponse } from '../../contracts/exchange.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { withoutMarkers } from '../../model/cache-marker.js';
import { failureText } from '../../model/failure-text.js';
import type { Observation } from '../../model/observation.js';
import type { ResultStatus } from '../../model/test-result.js';
import { specOf } from './spec-cases.js';

/** The text is as it was sent or received, with its line breaks. */
type Line = readonly [speaker: string, text: string];

/** A turn is what the client added to a conversation, and what the model replied. */
export interface Turn {
  readonly lines: readonly Line[];
  readonly status: ResultStatus;
}

export interface Conversation {
  /** The model of the last request. It is a member of the spec's route if that member's direct chat decided the test. */
  readonly model: string;
  readonly isStreamed: boolean;
  readonly turns: readonly Turn[];
}

const MAX_TEXT_LENGTH = 2_000;

const callSchema = z.object({ id: z.unknown().optional(), function: z.object({ name: z.string(), arguments: z.unknown().optional() }) });
const messageSchema = z.object({
  role: z.string().catch(''),
  content: z.unknown().optional(),
  tool_call_id: z.unknown().optional(),
  tool_calls: z.array(callSchema).catch([]),
});
const chatSchema = z.object({ model: z.string(), messages: z.array(messageSchema), stream: z.boolean().catch(false) });
const partsSchema = z.array(z.object({ type: z.string(), text: z.string().optional() })).min(1);

type Message = z.output<typeof messageSchema>;

export const shortened = (text: string): string =>
  text.length <= MAX_TEXT_LENGTH
    ? text
    : `${text.slice(0, MAX_TEXT_LENGTH).toWellFormed()}… (${text.length - MAX_TEXT_LENGTH} more characters in the run record)`;

/** A part that is no text, such as an image, is shown by its type. */
function textOf(content: unknown): string {
  if (typeof content === 'string') return shortened(content.trim());
  const parts = partsSchema.safeParse(content).data?.map(({ type, text }) => text ?? `[${type}]`);
  return textOf(parts?.join('\n') ?? JSON.stringify(content ?? undefined) ?? '');
}

const replyLines = (content: unknown, calls: readonly { readonly name: string; readonly arguments?: unknown }[]): readonly Line[] => [
  ...(content || calls.length === 0 ? [['assistant', textOf(content)] as const] : []),
  ...calls.map((call) => ['tool call', `${call.name}(${textOf(call.arguments)})`] as const),
];

function linesOf({ role, content, tool_call_id: id, tool_calls: calls }: Message, earlier: readonly Message[]): readonly Line[] {
  if (role === 'assistant')
    return replyLines(
      content,
      calls.map((call) => call.function),
    );
  if (role !== 'tool') return [[role, textOf(content)]];
  const tool = earlier.flatMap((message) => message.tool_calls).findLast((call) => call.id === id)?.function.name;
  return [['tool result', `${tool ?? 'unknown tool'}: ${textOf(content)}`]];
}

function responseLines(observation: Observation): readonly Line[] {
  const exchange = exchangeOf(observation.question, observation);
  if (!hasResponse(exchange)) return [['response', exchange.lost === undefined ? 'not sent' : `none: ${failureText(exchange.lost)}`]];
  const { http, reading } = exchange;
  const { toolCalls } = completionDetails(http);
  if (reading.meaning.code === 'completed') return replyLines(reading.meaning.text, toolCalls);
  // A stream may break after a part of the reply.
  const { text, chunks, error } = readStream(http.body);
  const problem = chunks === 0 ? errorTextIn(reading) : (error ?? reading.meaning.detail);
  const received = chunks === 0 ? [] : replyLines(text, toolCalls);
  return [...received, ['response', `status ${http.status}: ${textOf(problem)}`]];
}

function chatOf(observation: Observation | undefined) {
  if (observation?.question.kind !== 'http' || observation.question.chat === undefined) return [];
  const chat = chatSchema.safeParse(JSON.parse(withoutMarkers(JSON.stringify(observation.question.body ?? null)))).data;
  return chat === undefined ? [] : [{ ...chat, observation }];
}

/** True if the steps of the test's spec continue each other's chats. */
export const hasSeveralTurns = (judged: JudgedCase, view: RunView): boolean =>
  specOf(judged, view)?.steps.some(({ expect }) => expect.some(({ kind }) => kind === 'answerableCalls')) === true;

/** Returns the messages of the chat that decided a test. The last chat of several holds all earlier turns, and a test ends at the turn that fails. */
export function conversationOf(judged: JudgedCase, view: RunView): Conversation | undefined {
  const { status, evidence } = judged.result;
  const chats = evidence.slice(0, status === 'pass' ? undefined : 1).flatMap((key) => chatOf(view.responses.get(key)));
  const last = maxBy(chats, ({ messages }) => messages.length);
  if (last === undefined) return undefined;
  // The earlier replies in a single chat were written by the spec, so they are no turns that passed.
  const isTurnByTurn = hasSeveralTurns(judged, view);
  const turns: Turn[] = [];
  let lines: Line[] = [];
  for (const [index, message] of last.messages.entries()) {
    lines.push(...linesOf(message, last.messages.slice(0, index)));
    if (message.role !== 'assistant' || !isTurnByTurn) continue;
    turns.push({ lines, status: 'pass' });
    lines = [];
  }
  return {
    model: last.model,
    isStreamed: last.stream,
    turns: [...turns, { lines: [...lines, ...responseLines(last.observation)], status }],
  };
}
