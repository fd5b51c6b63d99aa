import { z } from 'zod';

const MAX_EMBEDDING_SIZE = 16_384;
const REPLY_KEYS = ['text', 'json', 'toolCall', 'toolCalls', 'embedding', 'status'] as const;

type ReplyKey = (typeof REPLY_KEYS)[number];

const replyKeysOf = (rule: { readonly [key in ReplyKey]?: unknown }): readonly ReplyKey[] =>
  REPLY_KEYS.filter((key) => rule[key] !== undefined);

const isOneReply = (keys: readonly ReplyKey[]): boolean =>
  keys.length === 1 || (keys.length === 2 && keys.includes('status') && keys.includes('text'));

const conditionSchema = z.strictObject({
  provider: z.string().optional(),
  /** The model that the provider receives, as `MODEL` or `PROVIDER/MODEL`. It is never the name of a rotation or an autoselect. */
  model: z.string().optional(),
  /** A substring of any message of a chat, or of the input of an embedding. */
  contains: z.string().optional(),
  /** Parts of earlier messages. With it, `contains` must be in the last message. */
  after: z.array(z.string()).optional(),
});

export const embeddingSizeSchema = z.int().min(1).max(MAX_EMBEDDING_SIZE);

const toolCallSchema = z.strictObject(
  { name: z.string(), arguments: z.record(z.string(), z.json()).optional() },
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
    text: z.string().optional(),
    /** The provider replies with this value, serialised as JSON. */
    json: z.json().optional(),
    toolCall: toolCallSchema.optional(),
    /** The provider makes these calls in parallel. */
    toolCalls: z.array(toolCallSchema).min(1).optional(),
    embedding: z.union([z.array(z.number()), z.strictObject({ size: embeddingSizeSchema })]).optional(),
  })
  .refine((rule) => (replyKeysOf(rule).length === 0 ? rule.delayMs !== undefined : isOneReply(replyKeysOf(rule))), {
    error: `a rule needs exactly one of ${REPLY_KEYS.join(', ')}, or status with text, or only delayMs`,
  });

/** The first matching rule decides. A request that matches no rule gets the default response. */
export const scriptSchema = z.array(ruleSchema);
export type ScriptRule = z.infer<typeof ruleSchema>;

export interface ReceivedRequest {
  readonly provider: string;
  readonly model: string;
  readonly text: string;
  readonly lastText?: string;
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
  { provider, model, text, lastText = text }: ReceivedRequest,
): readonly ScriptRule[] {
  return script.filter(hasUsesLeft).filter(({ when = {} }) => {
    const providerMatches = when.provider === undefined || when.provider === provider;
    const modelMatches = when.model === undefined || when.model === model || when.model === `${provider}/${model}`;
    const textMatches = when.contains === undefined || (when.after ? lastText : text).includes(when.contains);
    const historyMatches = (when.after ?? []).every((part) => text.includes(part));
    return providerMatches && modelMatches && textMatches && historyMatches;
  });
}

/**
 * Returns the first delay among the rules that gave the reply and the matching rules that only delay. It counts a use of the latter kind.
 * @param requests one chat, or each input of a request for embeddings
 */
export function takeDelayMs(script: readonly ScriptRule[], requests: readonly ReceivedRequest[], replying: readonly ScriptRule[]): number {
  const withoutReply = script.filter((rule) => replyKeysOf(rule).length === 0);
  const delaying = requests.flatMap((request) => matchingRules(withoutReply, request));
  const first = script.find((rule) => delaying.includes(rule) || (replying.includes(rule) && rule.delayMs !== undefined));
  if (first !== undefined && delaying.includes(first)) countUse(first);
  return first?.delayMs ?? 0;
}

export const scriptProblems = ({ issues }: z.ZodError): string =>
  issues.map(({ path, message }) => `${z.core.toDotPath(['script', ...path])}: ${message}`).join('; ');

/** @throws if a rule is malformed or names a provider that is not in `providers` */
export function parseScript(script: unknown, providers: readonly string[]): readonly ScriptRule[] {
  const parsed = scriptSchema.safeParse(script);
  if (!parsed.success) {
    throw new Error(`Failed to script the providers: ${scriptProblems(parsed.error)}. Please correct the rules.`, { cause: parsed.error });
  }
  const unknownProvider = parsed.data.map(({ when }) => when?.provider).find((id) => id !== undefined && !providers.includes(id));
  if (unknownProvider !== undefined) {
    throw new Error(`Failed to script the providers: there is no provider ${unknownProvider}. Please use one of ${providers.join(', ')}.`);
  }
  return parsed.data;
}
