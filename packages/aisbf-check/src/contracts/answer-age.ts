import { groupBy, isPlainObject } from 'es-toolkit';
import { z } from 'zod';
import type { HttpResponse, Observation } from '../model/observation.js';
import { httpResponseOf, responseView } from './http-response.js';
import { allProvidersFailedSchema } from './schemas.js';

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

/** The age is unknown if the response has no `created` time. */
interface CacheHit {
  readonly ageMs?: number;
}

/** A node caches whatever it returns with status 200. That can be a provider's error, or its own with the setting `notifyerrors`. */
const isCacheable = (http: HttpResponse): boolean => http.status === 200 && isPlainObject(responseView(http).json);

/**
 * Decides by the node's own clock whether the response to a chat with a known cache entry came from that entry.
 * A response without a `created` time cannot show that it is new, so the entry decides.
 */
export function cacheHitByNodeClock(http: HttpResponse): CacheHit | undefined {
  if (!isCacheable(http)) return undefined;
  const created = datedSchema.safeParse(responseView(http).json).data?.created;
  if (created === undefined) return {};
  const ageMs = Date.parse(http.headers['date'] ?? '') - created * 1000 - http.headersMs;
  return ageMs > ROUNDING_MS ? { ageMs } : undefined;
}

/**
 * Decides whether the response to a chat with a known cache entry came from that entry.
 * @param fresh as for {@link storedAnswerAgeMs}
 */
export function cacheHitOf(answer: Observation, fresh: readonly Observation[]): CacheHit | undefined {
  const http = httpResponseOf(answer);
  if (http === undefined || !isCacheable(http)) return undefined;
  const { json } = responseView(http);
  // The node itself dates the error of a rotation.
  const isDatedByProvider = datedSchema.safeParse(json).success && !allProvidersFailedSchema.safeParse(json).success;
  if (!isDatedByProvider) return cacheHitByNodeClock(http);
  const ageMs = storedAnswerAgeMs(answer, fresh);
  return ageMs === undefined ? undefined : { ageMs };
}
