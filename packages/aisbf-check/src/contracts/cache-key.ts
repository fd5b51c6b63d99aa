import { createHash } from 'node:crypto';
import type { CacheKeyParts } from './contract.js';

/**
 * Computes the key under which AISBF caches a response, without the prefix (docs/internals/aisbf 5.3, measured on 0.99.87).
 * The temperature is rounded to the nearest quarter, and formatted as Python prints it.
 */
export function cacheKey(parts: CacheKeyParts): string {
  const transcript = parts.messages.map(({ role, content }) => `${role}:${content}`).join('\n');
  const digest = createHash('md5').update(transcript, 'utf8').digest('hex').slice(0, 16);
  const key = [`endpoint:${parts.endpoint}`, `model:${parts.model}`, `msgs:${digest}`, `temp:${roundToQuarter(parts.temperature ?? 1)}`];
  if (parts.maxTokens !== undefined) key.push(`max_tokens:${parts.maxTokens}`);
  return key.join('|');
}

/** Python's `round(t * 4) / 4`, printed as a float: halves go to the even neighbour, and whole numbers keep `.0`. */
export function roundToQuarter(temperature: number): string {
  const rounded = roundHalfEven(temperature * 4) / 4;
  return Number.isInteger(rounded) ? `${rounded === 0 ? 0 : rounded}.0` : String(rounded);
}

function roundHalfEven(value: number): number {
  const below = Math.floor(value);
  const fraction = value - below;
  if (fraction !== 0.5) return Math.round(value);
  return below % 2 === 0 ? below : below + 1;
}
