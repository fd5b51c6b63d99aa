import type { DisabledProvider } from '../../engine/chat/disabled-providers.js';
import type { RunView } from '../../judge/run-view.js';
import { ownCooldownsOf } from './own-cooldowns.js';

// A node refuses a provider for a manual switch, a usage limit or a cooldown. Each read that finds none of these excludes one cause.
// Two causes always remain, because no run reads them: the copy of the switch in Redis, which nodes read first, and a node's memory.

export interface RemainingCauses {
  /** The variant of `provider-unavailable` that names them. It is undefined if the reads do not change the finding's causes. */
  readonly variant?: 'switch-not-in-mysql' | 'stale-state' | 'stale-state-or-limit' | 'no-cooldown' | 'no-cooldown-or-limit' | 'no-limit';
  /** What the reads did not find. */
  readonly facts: readonly string[];
  readonly mayBeCooldown: boolean;
}

function variantWithoutCooldown({ absent }: DisabledProvider): NonNullable<RemainingCauses['variant']> {
  if (absent.switchInMysql) return absent.usageLimit ? 'stale-state' : 'stale-state-or-limit';
  return absent.usageLimit ? 'no-cooldown-or-limit' : 'no-cooldown';
}

/**
 * Says which causes of a refusal the run's reads have left.
 * @example MySQL has no switch for `beta`, Redis has no cooldown, and the account may not read usage limits. The variant is `stale-state-or-limit`.
 */
export function remainingCauses(view: RunView, provider: string, disabled: DisabledProvider): RemainingCauses {
  const { by, absent } = disabled;
  const { redis } = view.ctx.cluster;
  const noSwitch = absent.switchInMysql ? [`MySQL has no manual switch for ${provider}`] : [];
  const noLimit = absent.usageLimit ? [`MySQL has no usage limit for ${provider}`] : [];
  const noCooldown = absent.cooldownInRedis ? [`Redis has no cooldown for ${provider} under the declared prefix`] : [];
  if (by === 'hand') return { ...(absent.switchInMysql && { variant: 'switch-not-in-mysql' }), facts: noSwitch, mayBeCooldown: false };
  if (by === 'usage-limit') return { facts: [], mayBeCooldown: false };
  if (by === 'cooldown' || redis === undefined) return { facts: noCooldown, mayBeCooldown: true };
  const facts = [...noSwitch, ...noLimit, ...noCooldown];
  // If the run saw the cooldown begin, the nodes keep it elsewhere than in the declared Redis.
  const mayBeCooldown = !absent.cooldownInRedis || ownCooldownsOf(view).some((cooldown) => cooldown.provider === provider);
  if (mayBeCooldown) return { ...(absent.usageLimit && { variant: 'no-limit' }), facts, mayBeCooldown };
  return { variant: variantWithoutCooldown(disabled), facts, mayBeCooldown };
}
