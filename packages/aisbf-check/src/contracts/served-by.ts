import { z } from 'zod';

const failoverSchema = z.looseObject({ aisbf_failover: z.looseObject({ used: z.looseObject({ provider: z.string().min(1) }) }) });
const switchedSchema = z.looseObject({ aisbf_failover: z.looseObject({ switched: z.literal(true) }) });
const completionSchema = z.looseObject({ id: z.string(), model: z.string() });

/**
 * Returns the provider that served a completion, if the response reveals it (docs/internals/aisbf 1.6 and 7). A failover names the provider.
 * A completion that the node builds itself has an id that starts with the provider's type, and the model `PROVIDER/MODEL`. Any other
 * completion has the provider's own model name, which may contain slashes too, so it reveals nothing.
 */
export function servedBy(json: unknown): string | undefined {
  const withFailover = failoverSchema.safeParse(json);
  if (withFailover.success) return withFailover.data.aisbf_failover.used.provider;
  const completion = completionSchema.safeParse(json);
  if (!completion.success || !/^(ollama|google|anthropic|claude|kiro|codex)-/.test(completion.data.id)) return undefined;
  const slash = completion.data.model.indexOf('/');
  return slash > 0 ? completion.data.model.slice(0, slash) : undefined;
}

/** Whether a rotation reports that its first choice failed and another member responded. It does so only with `notify_on_failover` (docs/internals/aisbf 7). */
export const failedOver = (json: unknown): boolean => switchedSchema.safeParse(json).success;
