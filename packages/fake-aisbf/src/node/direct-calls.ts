/** What a client gets if it names a provider directly, and the node refuses the call or the provider fails. */
import { HttpError, messageOf } from './http-error.js';
import type { JsonObject } from './json.js';
import type { FakeNode } from './node.js';
import type { ProviderHandler } from './provider-handler.js';
import type { DisabledReason } from './provider-state.js';
import { isBrokenConnection, isDenial, isTimeout, statusOf } from './upstream-error.js';

const LIMITS = [
  { key: 'client_rate_limit_rps', seconds: 1, period: 'per-second' },
  { key: 'client_rate_limit_rpm', seconds: 60, period: 'per-minute' },
  { key: 'client_rate_limit_rph', seconds: 3600, period: 'per-hour' },
] as const;

export const lockedBody = (provider: string): JsonObject => ({
  error: {
    type: 'provider_auth_error',
    code: 'provider_credentials_invalid',
    provider,
    message:
      "The upstream provider rejected aisbf's stored credentials. An aisbf administrator must re-authenticate this provider. Retrying will not help.",
  },
});

const lockedError = (id: string, executed: boolean): HttpError =>
  new HttpError(424, `Provider '${id}' is locked`, { body: lockedBody(id), executed });

function unavailableError({ quirks }: FakeNode, id: string, reason: DisabledReason): HttpError {
  if (reason.kind === 'locked') return lockedError(id, false);
  if (quirks.has('unavailable-says-nothing')) return new HttpError(503, 'Provider temporarily unavailable');
  if (reason.kind === 'manual') return new HttpError(503, `Provider '${id}' is manually disabled from the dashboard (re-enable it there)`);
  const state = reason.kind === 'cooldown' ? 'in failure cooldown' : 'disabled by a usage limit';
  const options = quirks.has('cooldown-has-retry-after') ? { retryAfter: reason.secondsLeft + 1 } : {};
  return new HttpError(503, `Provider '${id}' is ${state} for another ${reason.secondsLeft}s`, options);
}

/**
 * A call counts against the provider's limits even if the provider is then found to be unavailable.
 * @throws HttpError 429 at a limit, 424 during a lock, or 503 during a cooldown
 */
export function admitDirectCall(node: FakeNode, { id, config, state }: ProviderHandler): void {
  for (const { key, seconds, period } of node.quirks.has('direct-calls-limited') ? LIMITS : []) {
    const retryAfter = node.directCalls.count(`${id}:${key}`, Math.trunc(Number(config[key])) || 0, seconds);
    if (retryAfter !== undefined)
      throw new HttpError(429, `Provider '${id}' ${period} request limit reached. Retry in ${retryAfter}s.`, { retryAfter });
  }
  const reason = state.disabledReason();
  if (reason) throw unavailableError(node, id, reason);
}

/** If a provider requires a key, the release takes a denial for the client's problem, although it sends its own key. */
export const locksOnDirectCall = ({ quirks }: FakeNode, { config }: ProviderHandler, error: unknown): boolean =>
  quirks.has('denial-locks-provider') && !config.api_key_required && isDenial(error);

export const forwards429 = ({ quirks }: FakeNode, error: unknown): boolean => !quirks.has('upstream-429-is-500') && statusOf(error) === 429;

function statusAndDetail(node: FakeNode, id: string, error: unknown): readonly [status: number, detail: string] {
  const message = messageOf(error);
  if (!node.quirks.has('provider-status-forwarded')) return [forwards429(node, error) ? 429 : 500, message];
  if (isTimeout(error)) return [504, `Upstream provider '${id}' timed out: ${message}`];
  const status = statusOf(error);
  if (status !== undefined && status < 500) return [status, message];
  return status !== undefined || isBrokenConnection(error) ? [502, `Upstream provider '${id}' error: ${message}`] : [500, message];
}

export function failedCallError(node: FakeNode, provider: ProviderHandler, cause: unknown): HttpError {
  if (locksOnDirectCall(node, provider, cause)) return lockedError(provider.id, true);
  return new HttpError(...statusAndDetail(node, provider.id, cause), { cause, executed: true });
}
