import { closest } from 'fastest-levenshtein';
import { z } from 'zod';

/** How a fake provider responds to completions. Only `refuse` also affects model listings. */
export const behaviourSchema = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('answer') }),
  /** Returns the same text for every prompt, like a model that ignores its instructions. */
  z.strictObject({ kind: z.literal('same-text'), text: z.string().optional() }),
  z.strictObject({ kind: z.literal('status'), status: z.int().min(200).max(599), retryAfter: z.number().optional() }),
  /** Returns 404 for chats with these models. */
  z.strictObject({ kind: z.literal('lacks-models'), models: z.array(z.string()) }),
  z.strictObject({ kind: z.literal('slow'), ms: z.number().nonnegative() }),
  z.strictObject({ kind: z.literal('hang') }),
  z.strictObject({ kind: z.literal('broken-json') }),
  /** Cuts the response off in the middle, whether it is streamed or not. */
  z.strictObject({ kind: z.literal('truncated-stream') }),
  /** Reports that many tokens as used. */
  z.strictObject({ kind: z.literal('usage'), totalTokens: z.int().positive() }),
  /** Closes the port. Setting any other behaviour reopens the same port. */
  z.strictObject({ kind: z.literal('refuse') }),
]);
export type Behaviour = Readonly<z.infer<typeof behaviourSchema>>;

const KINDS = behaviourSchema.options.map(({ shape }) => shape.kind.value);

export const closestBehaviourKind = (name: string): string =>
  KINDS.find((kind) => kind.includes(name.toLowerCase())) ?? closest(name.toLowerCase(), KINDS);

/** Reads the kind from `{ kind: 'hang' }`, or from a plain `'hang'` that was passed by mistake. */
const kindSchema = z.union([z.string(), z.object({ kind: z.string() }).transform(({ kind }) => kind)]);

/**
 * Validates a behaviour, because test runners do not check types.
 * The error has no cause, because a test runner would print Zod's issues again, in dozens of lines.
 * @throws if its kind is unknown, or a field is missing, unknown or out of range
 */
export function parseBehaviour(behaviour: unknown): Behaviour {
  const { data, error } = behaviourSchema.safeParse(behaviour);
  if (data !== undefined) return data;
  const kind = kindSchema.safeParse(behaviour).data;
  const schema = behaviourSchema.options.find(({ shape }) => shape.kind.value === kind);
  if (schema === undefined) {
    const why = kind === undefined ? 'it has no kind.' : `there is no kind ${kind}. Did you mean ${closestBehaviourKind(kind)}?`;
    throw new Error(`Failed to set the behaviour: ${why} Please use { kind } with one of ${KINDS.join(', ')}.`);
  }
  const problems = error?.issues.map(({ path, message }) => [...path, message].join(': ')).join('; ');
  const fields = Object.keys(schema.shape).join(', ');
  throw new Error(`Failed to set the behaviour ${kind}: ${problems}. Please pass an object of the form { ${fields} }.`);
}

/** A dialect is a variant of a successful response that some real providers produce. It is set independently of the behaviour. */
export const dialectSchema = z.enum([
  'plain',
  'reasoning',
  'empty',
  'think-tags',
  'refusal',
  'tool-calls',
  'no-usage',
  'fractional-usage',
  'azure',
  'aggregator',
  'constant-id',
  'one-piece',
  'rejects-max-tokens',
  'rejects-low-limit',
  'rejects-streams',
]);
export type Dialect = z.infer<typeof dialectSchema>;

export const upstreamRequestSchema = z.object({
  path: z.string(),
  /** Null if the request names no model. */
  model: z.string().nullable(),
  /** The keys of its JSON body, which show what a node passed on. */
  fields: z.array(z.string()),
  /** The JSON body of the request. Only the last 100 requests keep theirs. */
  body: z.unknown().optional(),
  /** Milliseconds since the epoch. */
  at: z.number(),
});
export type UpstreamRequest = Readonly<z.infer<typeof upstreamRequestSchema>>;

/** What the HTTP API that controls the fake providers reports about one of them. */
export const providerReportSchema = z.object({
  port: z.number(),
  /** The number of completion and embedding requests so far. */
  count: z.number(),
  requests: z.array(upstreamRequestSchema),
});
export type ProviderReport = z.infer<typeof providerReportSchema>;

/** The ports of the control API and of each provider. The providers' process writes them to a file as soon as all ports are open. */
export const portsSchema = z.object({ control: z.number(), providers: z.record(z.string(), z.number()) });
export type Ports = z.infer<typeof portsSchema>;
