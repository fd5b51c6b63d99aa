import { pick, without } from 'es-toolkit';
import { z } from 'zod';

const MAX_EMBEDDING_SIZE = 16_384;
const REPLY_KEYS = ['text', 'json', 'toolCall', 'toolCalls', 'embedding', 'status'] as const;

/** These shape a chat's reply. A rule may have them without a reply, and then shapes the replies of other rules. */
export const SHAPE_KEYS = ['finishReason', 'usage', 'chunkDelayMs', 'stallAfterChunks', 'breakAfterChunks'] as const;

type SettingKey = 'delayMs' | (typeof SHAPE_KEYS)[number];
export type ReplySettings = Pick<ScriptRule, SettingKey>;

type ReplyKey = (typeof REPLY_KEYS)[number];

const replyKeysOf = (rule: { readonly [key in ReplyKey]?: unknown }): readonly ReplyKey[] =>
  REPLY_KEYS.filter((key) => rule[key] !== undefined);

const hasAny = <Rule>(rule: Rule, keys: readonly (keyof Rule)[]): boolean => keys.some((key) => rule[key] !== undefined);

const KEYS_BESIDE_TEXT: readonly ReplyKey[] = ['toolCall', 'toolCalls', 'status'];

const isOneReply = (keys: readonly ReplyKey[]): boolean =>
  keys.length === 1 || (keys.length === 2 && keys.includes('text') && keys.some((key) => KEYS_BESIDE_TEXT.includes(key)));

const conditionSchema = z.strictObject({
  provider: z.string().optional(),
  /** The model that the provider receives, as `MODEL` or `PROVIDER/MODEL`. It is never the name of a rotation or an autoselect. */
  model: z.string().optional(),
  /** A substring of any message of a chat, or of the input of an embedding. */
  contains: z.string().optional(),
  /** Parts of earlier messages. With it, `contains` must be in the last message. */
  after: z.array(z.string()).optional(),
  /** The number of the reply in its conversation, from 1. Ollama's protocol has no turns, so there this always fits. */
  turn: z.int().positive().optional(),
  /** Whether the `tool_choice` of the chat forces a call. */
  forcesCall: z.boolean().optional(),
});

export const embeddingSizeSchema = z.int().min(1).max(MAX_EMBEDDING_SIZE);

/** A text as `arguments` is sent as it is, so it need not be JSON. */
const toolCallSchema = z.strictObject(
  { name: z.string(), arguments: z.union([z.record(z.string(), z.json()), z.string()]).optional() },
  { error: ({ input }) => (Array.isArray(input) ? 'a list of calls belongs under toolCalls' : undefined) },
);

const ruleSchema = z
  .strictObject({
    when: conditionSchema.optional(),
    /** The rule decides only this many requests, counted over all providers. By default there is no limit. */
    times: z.int().positive().optional(),
    /** The provider waits this many milliseconds before it responds. A rule without a reply only delays, and other rules give the reply. */
    delayMs: z.number().min(0).optional(),
    /** The provider fails with this HTTP status. `text` is then the message of its error. */
    status: z.int().min(400).max(599).optional(),
    /** The reply. Beside tool calls, it is what the model says before it makes them. */
    text: z.string().optional(),
    /** The provider replies with this value, serialised as JSON. */
    json: z.json().optional(),
    toolCall: toolCallSchema.optional(),
    /** The provider makes these calls in parallel. */
    toolCalls: z.array(toolCallSchema).min(1).optional(),
    embedding: z.union([z.array(z.number()), z.strictObject({ size: embeddingSizeSchema })]).optional(),
    /** Why the reply ends, such as `length` or `content_filter`. */
    finishReason: z.string().min(1).optional(),
    /** The tokens that the provider reports. */
    usage: z.strictObject({ promptTokens: z.int().min(0).optional(), completionTokens: z.int().min(0).optional() }).optional(),
    /** The pause between two chunks of a stream. A chunk has one word. */
    chunkDelayMs: z.number().min(0).optional(),
    /** The provider sends this many chunks, and then keeps the connection open in silence. */
    stallAfterChunks: z.int().positive().optional(),
    /** The provider sends this many chunks, and then breaks the connection. */
    breakAfterChunks: z.int().positive().optional(),
  })
  .refine((rule) => (replyKeysOf(rule).length === 0 ? hasAny(rule, ['delayMs', ...SHAPE_KEYS]) : isOneReply(replyKeysOf(rule))), {
    error: `a rule needs exactly one of ${REPLY_KEYS.join(', ')}, or status with text, or tool calls with text, or only settings such as delayMs`,
  })
  .refine((rule) => rule.status === undefined || !hasAny(rule, SHAPE_KEYS), {
    error: `a rule with status can have none of ${SHAPE_KEYS.join(', ')}`,
  })
  .refine((rule) => rule.embedding === undefined || !hasAny(rule, without(SHAPE_KEYS, 'usage')), {
    error: `a rule with embedding can have none of ${without(SHAPE_KEYS, 'usage').join(', ')}`,
  })
  .refine((rule) => rule.stallAfterChunks === undefined || rule.breakAfterChunks === undefined, {
    error: 'a rule can have only one of stallAfterChunks and breakAfterChunks',
  });

/** The first matching rule decides. A request that matches no rule gets the default response. */
export const scriptSchema = z.array(ruleSchema);
export type ScriptRule = z.infer<typeof ruleSchema>;

export interface ReceivedRequest {
  readonly provider: string;
  readonly model: string;
  readonly text: string;
  readonly lastText?: string;
  readonly turn?: number | undefined;
  readonly forcesCall?: boolean;
}

/** The providers share the rules of a script. Parsing copies them, so a script that is set again starts anew. */
const usesByRule = new WeakMap<ScriptRule, number>();
const usesOf = (rule: ScriptRule): number => usesByRule.get(rule) ?? 0;
const hasUsesLeft = (rule: ScriptRule): boolean => rule.times === undefined || usesOf(rule) < rule.times;

export function countUse(rule: ScriptRule): void {
  usesByRule.set(rule, usesOf(rule) + 1);
}

export function matchingRules(
  script: readonly ScriptRule[],
  { provider, model, text, lastText = text, turn, forcesCall = false }: ReceivedRequest,
): readonly ScriptRule[] {
  return script.filter(hasUsesLeft).filter(({ when = {} }) => {
    const providerMatches = when.provider === undefined || when.provider === provider;
    const modelMatches = when.model === undefined || when.model === model || when.model === `${provider}/${model}`;
    const textMatches = when.contains === undefined || (when.after ? lastText : text).includes(when.contains);
    const historyMatches = (when.after ?? []).every((part) => text.includes(part));
    const turnMatches = when.turn === undefined || turn === undefined || when.turn === turn;
    const choiceMatches = when.forcesCall === undefined || when.forcesCall === forcesCall;
    return providerMatches && modelMatches && textMatches && historyMatches && turnMatches && choiceMatches;
  });
}

/**
 * Returns the first value of each key among the rules that gave the reply and the matching rules without a reply.
 * It counts a use of each rule of the latter kind that gave a value.
 * @param requests one chat, or each input of a request for embeddings
 */
export function takeSettings(
  script: readonly ScriptRule[],
  requests: readonly ReceivedRequest[],
  replying: readonly ScriptRule[],
  keys: readonly SettingKey[],
): ReplySettings {
  const withoutReply = script.filter((rule) => replyKeysOf(rule).length === 0);
  const shaping = requests.flatMap((request) => matchingRules(withoutReply, request));
  const settings: ReplySettings = {};
  for (const rule of script.filter((one) => shaping.includes(one) || replying.includes(one))) {
    const newKeys = keys.filter((key) => rule[key] !== undefined && settings[key] === undefined);
    Object.assign(settings, pick(rule, newKeys));
    if (newKeys.length > 0 && shaping.includes(rule)) countUse(rule);
  }
  return settings;
}

/** Returns whether a provider may be waiting because of this rule. */
export const makesWait = (rule: ScriptRule): boolean => hasAny(rule, ['delayMs', 'chunkDelayMs', 'stallAfterChunks']);

export const scriptProblems = ({ issues }: z.ZodError): string =>
  issues.map(({ path, message }) => `${z.core.toDotPath(['script', ...path])}: ${message}`).join('; ');

/** @throws if a rule is malformed or names a provider that is not in `providers` */
export function parseScript(script: unknown, providers: readonly string[]): readonly ScriptRule[] {
  const parsed = scriptSchema.safeParse(script);
  if (!parsed.success) {
    throw new Error(`Failed to script the providers: ${scriptProblems(parsed.error)}. Please correct the rules.`);
  }
  const unknownProvider = parsed.data.map(({ when }) => when?.provider).find((id) => id !== undefined && !providers.includes(id));
  if (unknownProvider !== undefined) {
    throw new Error(`Failed to script the providers: there is no provider ${unknownProvider}. Please use one of ${providers.join(', ')}.`);
  }
  return parsed.data;
}
