import { maxBy } from 'es-toolkit';
import { z } from 'zod';
import { completionDetails } from '../../contracts/completion-details.js';
import { exchangeOf, hasResponse } from '../../contracts/exchange.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { withoutMarkers } from '../../model/cache-marker.js';
import type { Observation } from '../../model/observation.js';
import type { ResultStatus } from '../../model/test-result.js';
import { oneLine } from '../one-line.js';
import { specOf } from './spec-cases.js';

type Line = readonly [speaker: string, text: string];

/** A turn is what the client added to a conversation, and what the model replied. */
export interface Turn {
  readonly lines: readonly Line[];
  readonly status: ResultStatus;
}

export interface Conversation {
  /** The model of the last request. It is a member of the spec's route if that member's direct chat decided the test. */
  readonly model: string;
  readonly turns: readonly Turn[];
}

const MAX_TEXT_LENGTH = 500;

const callSchema = z.object({ id: z.unknown().optional(), function: z.object({ name: z.string(), arguments: z.unknown().optional() }) });
const messageSchema = z.object({
  role: z.string().catch(''),
  content: z.unknown().optional(),
  tool_call_id: z.unknown().optional(),
  tool_calls: z.array(callSchema).catch([]),
});
const chatSchema = z.object({ model: z.string(), messages: z.array(messageSchema) });

type Message = z.output<typeof messageSchema>;

const textOf = (value: unknown): string => oneLine(typeof value === 'string' ? value : JSON.stringify(value ?? ''), MAX_TEXT_LENGTH);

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
  if (!hasResponse(exchange)) return [['response', observation.outcome.kind === 'withheld' ? 'not sent' : 'none']];
  const { http, reading } = exchange;
  if (reading.meaning.code !== 'completed') return [['response', `status ${http.status}: ${textOf(http.body)}`]];
  return replyLines(reading.meaning.text, completionDetails(http).toolCalls);
}

function chatOf(observation: Observation | undefined) {
  if (observation?.question.kind !== 'http' || observation.question.chat === undefined) return [];
  const chat = chatSchema.safeParse(JSON.parse(withoutMarkers(JSON.stringify(observation.question.body ?? null)))).data;
  return chat === undefined ? [] : [{ ...chat, observation }];
}

/** Returns the turns of a test whose spec is a conversation. Its last chat holds all earlier turns, and a test ends at the turn that fails. */
export function conversationOf(judged: JudgedCase, view: RunView): Conversation | undefined {
  const isConversation = specOf(judged, view)?.steps.some(({ expect }) => expect.some(({ kind }) => kind === 'answerableCalls'));
  if (!isConversation) return undefined;
  const { status, evidence } = judged.result;
  const chats = evidence.slice(0, status === 'pass' ? undefined : 1).flatMap((key) => chatOf(view.responses.get(key)));
  const last = maxBy(chats, ({ messages }) => messages.length);
  if (last === undefined) return undefined;
  const turns: Turn[] = [];
  let lines: Line[] = [];
  for (const [index, message] of last.messages.entries()) {
    lines.push(...linesOf(message, last.messages.slice(0, index)));
    if (message.role !== 'assistant') continue;
    turns.push({ lines, status: 'pass' });
    lines = [];
  }
  return { model: last.model, turns: [...turns, { lines: [...lines, ...responseLines(last.observation)], status }] };
}
