import { z } from 'zod';
import type { Dialect } from './behaviour.js';

const chatSchema = z.looseObject({ max_tokens: z.number().nullish(), stream: z.boolean().nullish() }).catch({});

interface RequestRule {
  readonly param: string;
  readonly message: string;
  rejects(chat: z.infer<typeof chatSchema>): boolean;
}

const REASONING_TOKENS = 400;

/** Healthy models have these rules. docs/reference/requests.md names the sources. */
const RULES: Readonly<Partial<Record<Dialect, RequestRule>>> = {
  'rejects-max-tokens': {
    param: 'max_tokens',
    message: "Unsupported parameter: 'max_tokens'. This model takes 'max_completion_tokens'.",
    rejects: ({ max_tokens }) => max_tokens != null,
  },
  'rejects-low-limit': {
    param: 'max_tokens',
    message: 'The model reached max_tokens before it had finished its reasoning.',
    rejects: ({ max_tokens }) => max_tokens != null && max_tokens < REASONING_TOKENS,
  },
  'rejects-streams': { param: 'stream', message: 'This account may not stream this model.', rejects: ({ stream }) => stream === true },
};

/** Returns the body of the 400 response to a chat in OpenAI's protocol, or undefined if the dialect accepts the chat. */
export function rejectionOf(dialect: Dialect, body: unknown): object | undefined {
  const rule = RULES[dialect];
  return rule?.rejects(chatSchema.parse(body))
    ? { error: { message: rule.message, type: 'invalid_request_error', param: rule.param } }
    : undefined;
}
