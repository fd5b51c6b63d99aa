import { z } from 'zod';

const MAX_EMBEDDING_SIZE = 16_384;
const REPLY_KEYS = ['text', 'json', 'toolCall', 'toolCalls', 'embedding'] as const;

const conditionSchema = z.strictObject({
  provider: z.string().optional(),
  /** The model as the provider receives it, without the provider's prefix. */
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
    text: z.string().optional(),
    /** The provider replies with this value, serialised as JSON. */
    json: z.json().optional(),
    toolCall: toolCallSchema.optional(),
    /** The provider makes these calls in parallel. */
    toolCalls: z.array(toolCallSchema).min(1).optional(),
    embedding: z.union([z.array(z.number()), z.strictObject({ size: embeddingSizeSchema })]).optional(),
  })
  .refine((rule) => REPLY_KEYS.filter((key) => rule[key] !== undefined).length === 1, {
    error: `a rule needs exactly one of ${REPLY_KEYS.join(', ')}`,
  });

/** The first matching rule decides. A request that matches no rule gets the default response. */
export const scriptSchema = z.array(ruleSchema);
export type ScriptRule = z.infer<typeof ruleSchema>;

interface ReceivedRequest {
  readonly provider: string;
  readonly model: string;
  readonly text: string;
  readonly lastText?: string;
}

export function matchingRules(
  script: readonly ScriptRule[],
  { provider, model, text, lastText = text }: ReceivedRequest,
): readonly ScriptRule[] {
  return script.filter(({ when = {} }) => {
    const providerMatches = when.provider === undefined || when.provider === provider;
    const modelMatches = when.model === undefined || when.model === model;
    const textMatches = when.contains === undefined || (when.after ? lastText : text).includes(when.contains);
    const historyMatches = (when.after ?? []).every((part) => text.includes(part));
    return providerMatches && modelMatches && textMatches && historyMatches;
  });
}

/** @throws if a rule is malformed or names a provider that is not in `providers` */
export function parseScript(script: unknown, providers: readonly string[]): readonly ScriptRule[] {
  const parsed = scriptSchema.safeParse(script);
  if (!parsed.success) {
    const problems = parsed.error.issues.map(({ path, message }) => `${z.core.toDotPath(['script', ...path])}: ${message}`);
    throw new Error(`Failed to script the providers: ${problems.join('; ')}. Please correct the rules.`, { cause: parsed.error });
  }
  const unknownProvider = parsed.data.map(({ when }) => when?.provider).find((id) => id !== undefined && !providers.includes(id));
  if (unknownProvider !== undefined) {
    throw new Error(`Failed to script the providers: there is no provider ${unknownProvider}. Please use one of ${providers.join(', ')}.`);
  }
  return parsed.data;
}
