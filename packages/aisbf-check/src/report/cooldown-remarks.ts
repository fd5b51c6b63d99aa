import { DEFAULT_COOLDOWN_SECONDS } from '../contracts/failure-counts.js';
import { providerControlsOf, providerStatuses } from '../diagnose/facts/controls.js';
import { ownCooldownsOf } from '../diagnose/facts/own-cooldowns.js';
import { joinAllNames } from '../diagnose/phrases/suspect-names.js';
import { unique } from '../judge/result-queries.js';
import type { RunView } from '../judge/run-view.js';

function remarkOnOwnCooldowns(view: RunView): readonly string[] {
  const cooldowns = ownCooldownsOf(view);
  if (cooldowns.length === 0) return [];
  const providers = joinAllNames(cooldowns.map(({ provider }) => provider));
  const nodes = joinAllNames(unique(cooldowns.map(({ node }) => node ?? 'the balancer')));
  const end = new Date(Date.parse(view.record.started.at) + Math.max(...cooldowns.map(({ endMs }) => endMs)));
  const assumption = cooldowns.every(({ isEndStated }) => isEndStated) ? '' : `, if default_error_cooldown is ${DEFAULT_COOLDOWN_SECONDS}`;
  return [
    `chats of this run through ${nodes} put ${providers} into cooldown on all nodes until ${end.toISOString().slice(11, 19)} UTC${assumption}`,
  ];
}

/** A node keeps its count until the provider completes a chat there, and no endpoint shows it to the next run. */
function remarkOnCountedFailures(view: RunView): readonly string[] {
  const inCooldown = ownCooldownsOf(view).map(({ provider }) => provider);
  const errors = providerControlsOf(view).filter(
    ({ outcome }) => outcome === 'ok' || (outcome !== 'cooldown' && outcome.code === 'upstream-failed'),
  );
  const atRisk = providerStatuses(errors).filter(
    ({ provider, failing, working }) => failing.length > 0 && working.length > 0 && !inCooldown.includes(provider),
  );
  if (atRisk.length === 0) return [];
  const nodes = joinAllNames(unique(atRisk.flatMap(({ failing }) => failing)));
  const providers = joinAllNames(atRisk.map(({ provider }) => provider).toSorted());
  return [`repair or restart ${nodes} before the next run: one more failed chat there puts ${providers} into cooldown on all nodes`];
}

export const remarksOnCooldowns = (view: RunView): readonly string[] => [...remarkOnOwnCooldowns(view), ...remarkOnCountedFailures(view)];
