import type { UpstreamResponse } from '../upstream-client.js';

export type ResponseHead = Pick<UpstreamResponse, 'status' | 'header'>;

const MAX_RETRY_AFTER_MS = 120_000;
const DEFAULT_COOLDOWN_SECONDS = 60;
const MAX_COOLDOWN_SECONDS = 86_400;

const isRetryableStatus = (status: number): boolean => status === 408 || status === 409 || status === 429 || status >= 500;

/** `Retry-After` is a number of seconds or a date. Returns 0 if the provider asks for no delay. */
function requestedDelayMs({ header }: ResponseHead): number {
  const retryAfter = header('retry-after') ?? '';
  const delays = [Number(header('retry-after-ms')), Number(retryAfter) * 1000, Date.parse(retryAfter) - Date.now()];
  return delays.find((delay) => !Number.isNaN(delay)) ?? 0;
}

/** The SDK does not repeat a call if the provider asks it to wait for more than 2 minutes. */
export const isRetryable = (response: ResponseHead): boolean =>
  isRetryableStatus(response.status) && requestedDelayMs(response) <= MAX_RETRY_AFTER_MS;

/** Returns the delay that the provider asks for. Without one, the delay starts at 500 ms and doubles, with jitter. */
export function backoffMs(response: ResponseHead | undefined, attempt: number): number {
  const requestedMs = response === undefined ? 0 : requestedDelayMs(response);
  return requestedMs > 0 ? requestedMs : 500 * 2 ** attempt * (1 - 0.25 * Math.random());
}

/** For the cooldown after a 429, a node reads `Retry-After` only as whole seconds. */
export function cooldownSeconds(response: Pick<UpstreamResponse, 'header'>): number {
  const seconds = Number(response.header('retry-after'));
  return Number.isInteger(seconds) && seconds > 0 ? Math.min(seconds, MAX_COOLDOWN_SECONDS) : DEFAULT_COOLDOWN_SECONDS;
}
