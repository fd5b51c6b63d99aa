import { z } from 'zod';
import { requestChangesSchema } from './request-changes.js';

const responseSchema = z.strictObject({
  /** Without a status or an ending, the request is only delayed. */
  status: z.int().min(200).max(999).optional(),
  headers: z.record(z.string(), z.string()).optional(),
  body: z.string().optional(),
  /** The model's text, for a provider that is called in another protocol than that of `body`. */
  text: z.string().optional(),
  /** The text ended at a token limit. */
  isCut: z.literal(true).optional(),
  delayMs: z.number().nonnegative().optional(),
  /** How the connection ends, if the response was missing or incomplete. */
  ending: z.enum(['reset', 'close', 'hang']).optional(),
  /** The request reaches the node, and the provider that the node calls for it returns this response. */
  isFromProvider: z.literal(true).optional(),
});

/**
 * The chat has this many messages of the assistant, so it is a later turn of a conversation. A turn repeats all earlier ones, so what
 * holds for it also holds for later turns that have no rule of their own.
 */
const earlierRepliesSchema = z.int().positive().optional();

const requestKindSchema = z.strictObject({
  /** The balancer, if it is left out. */
  node: z.string().optional(),
  method: z.string(),
  path: z.string(),
  /** The id of an identity, `true` for any other token, and `false` for none. */
  token: z.union([z.string(), z.boolean()]),
  model: z.string().optional(),
  stream: z.literal(true).optional(),
  isLarge: z.literal(true).optional(),
  /** The prompt of the spec that sends the request. */
  contains: z.string().optional(),
  earlierReplies: earlierRepliesSchema,
});

const turnsSchema = z.array(z.int().nonnegative().nullable()).min(1);

const turnRuleSchema = z.strictObject({
  /** The requests get these in a cycle. An item is an index into `responses`, or null for the lab's own response. */
  turns: turnsSchema,
  /** After `turns`, the cycle goes on with these, which have the rate of an intermittent failure. */
  laterTurns: turnsSchema.optional(),
  /** A client of the balancer gets this item of `responses`, such as an error page, instead of the node's failure. Null hides the failure. */
  throughBalancer: z.int().nonnegative().nullable().optional(),
});

/** A scope has every request to its node, or to the balancer, that agrees with the fields that it sets. */
const scopeSchema = requestKindSchema
  .pick({ node: true, method: true, model: true, stream: true })
  .extend({ token: requestKindSchema.shape.token.optional(), isChat: z.literal(true).optional() });

export const providerRuleSchema = z.strictObject({
  provider: z.string(),
  /** The nodes whose calls get the response. The default is all. */
  nodes: z.array(z.string()).optional(),
  model: z.string().optional(),
  stream: z.boolean().optional(),
  contains: z.string().optional(),
  earlierReplies: earlierRepliesSchema,
  /** The changes that the node made to the request that got this response. Without them, the response holds for any request. */
  changes: requestChangesSchema.optional(),
  /** The model has accepted another request with the same token limit, so that limit is not too low. */
  acceptsLimit: z.literal(true).optional(),
  /** The record shows that the provider was passed over, but not its response. */
  isInferred: z.literal(true).optional(),
  /** The balancer hides this failure, so the calls for its chats are spared. */
  isHidden: z.literal(true).optional(),
  response: responseSchema,
});

export const assumptionsSchema = z.strictObject({
  /** The chat models that exist, as `PROVIDER/MODEL`. The default is all. */
  models: z.array(z.string()).optional(),
  /** The answer to a prompt with `contains` needs this many `tokens`. Under a lower limit, a model returns `text`. */
  cutAnswers: z.array(z.strictObject({ contains: z.string(), earlierReplies: earlierRepliesSchema, tokens: z.number(), text: z.string() })),
  /** For a prompt with `contains`, a selection model takes this rotation if the autoselect offers it. Otherwise it takes the first. */
  choices: z.array(z.strictObject({ contains: z.string(), rotation: z.string() })).optional(),
});

export const replaySchema = z.strictObject({
  responses: z.array(responseSchema).optional(),
  /**
   * Each failure stands where it arose, so the balancer's requests meet the failures of the nodes. Without it, as version 0.1.1 and
   * earlier wrote a replay, the balancer's turns have those failures already, and its requests pass the nodes' turns by.
   */
  isAtOrigin: z.literal(true).optional(),
  /** Other probes would meet other turns, so the lab's own checks send those of this revision. The default is today's. */
  probeRevision: z.int().optional(),
  /** The rule for each kind of request. */
  requests: z.array(turnRuleSchema.extend({ kind: requestKindSchema })).optional(),
  /** A request of any other kind takes the first scope that has it. */
  scopes: z.array(turnRuleSchema.extend({ scope: scopeSchema })).optional(),
  /** The balancer sends nothing to these nodes, because the recorded one hid their failures. */
  hiddenNodes: z.array(z.string()).optional(),
  /** The first rule that fits a call decides. */
  providers: z.array(providerRuleSchema).optional(),
  /** With these, the lab compares each call of a provider with the client's chat, and answers what arrived. */
  assumptions: assumptionsSchema.optional(),
});

/** Recorded responses that a lab returns in place of its own. They show a symptom, never its cause. */
export type Replay = z.infer<typeof replaySchema>;
export type ReplayedResponse = z.infer<typeof responseSchema>;
export type ProviderRule = z.infer<typeof providerRuleSchema>;
export type Assumptions = z.infer<typeof assumptionsSchema>;
export type TurnRule = z.infer<typeof turnRuleSchema>;
export type Scope = z.infer<typeof scopeSchema>;
export type RequestKind = z.infer<typeof requestKindSchema>;
