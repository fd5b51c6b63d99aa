import { z } from 'zod';

const failoverSchema = z.looseObject({ aisbf_failover: z.looseObject({ used: z.looseObject({ provider: z.string().min(1) }) }) });
const switchedSchema = z.looseObject({ aisbf_failover: z.looseObject({ switched: z.literal(true) }) });
const completionSchema = z.looseObject({ id: z.string(), model: z.string() });
/** A completion that the node builds itself has an id that starts with the provider's type. */
const ID_MADE_BY_NODE = /^(ollama|google|anthropic|claude|kiro|codex)-/;

/**
 * Returns the provider that served a completion, if the response reveals it (docs/internals/aisbf 1.6 and 1.10). It does so in two cases:
 * - After a failover, the field `aisbf_failover` names the provider.
 * - In a completion that the node builds itself, `model` is `PROVIDER/MODEL`. In others it is the provider's own name for the model.
 */
export function servedBy(json: unknown): string | undefined {
  const withFailover = failoverSchema.safeParse(json);
  if (withFailover.success) return withFailover.data.aisbf_failover.used.provider;
  const completion = completionSchema.safeParse(json);
  if (!completion.success || !ID_MADE_BY_NODE.test(completion.data.id)) return undefined;
  const slash = completion.data.model.indexOf('/');
  return slash > 0 ? completion.data.model.slice(0, slash) : undefined;
}

/**
 * Whether the response reports that the first provider failed and another one responded. A node reports that only with the setting
 * `notify_on_failover` (docs/internals/aisbf 1.10).
 */
export const failedOver = (json: unknown): boolean => switchedSchema.safeParse(json).success;
