import { groupBy } from 'es-toolkit';
import { z } from 'zod';
import type { Observation } from '../model/observation.js';
import { httpResponseOf, responseView } from './http-response.js';

// A node does not mark a cache hit. It returns the stored completion unchanged, so `created` tells when the provider wrote it.

const datedSchema = z.looseObject({ created: z.number().positive(), model: z.string().optional().catch(undefined) });

/** `created` counts whole seconds. */
const ROUNDING_MS = 1000;

function ageOf(observation: Observation): readonly { readonly model: string; readonly atStartMs: number; readonly atEndMs: number }[] {
  const http = httpResponseOf(observation);
  const completion = http && datedSchema.safeParse(responseView(http).json).data;
  if (completion === undefined) return [];
  const atStartMs = Date.parse(observation.at) - completion.created * 1000;
  return [{ model: completion.model ?? '', atStartMs, atEndMs: atStartMs + observation.durationMs }];
}

/**
 * Returns how long before its request an answer was written, or undefined if it may be new.
 * @param fresh chats that no cache can have answered. They show how far the clock of a provider is behind.
 */
export function storedAnswerAgeMs(answer: Observation, fresh: readonly Observation[]): number | undefined {
  const agesByModel = Object.values(groupBy(fresh.flatMap(ageOf), ({ model }) => model));
  const clockLagMs = Math.max(0, ...agesByModel.map((ages) => Math.min(...ages.map(({ atEndMs }) => atEndMs))));
  const ageMs = ageOf(answer)[0]?.atStartMs ?? 0;
  return ageMs > clockLagMs + ROUNDING_MS ? ageMs : undefined;
}
