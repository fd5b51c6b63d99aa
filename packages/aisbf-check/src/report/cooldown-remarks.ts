import { uniq } from 'es-toolkit';
import { DEFAULT_COOLDOWN_SECONDS } from '../contracts/failure-counts.js';
import { interpretResponse } from '../contracts/reading.js';
import { ownCooldownsOf } from '../diagnose/facts/own-cooldowns.js';
import { mayLockBlindly } from '../diagnose/facts/own-locks.js';
import { EXPLAIN_ENABLING } from '../diagnose/phrases/follow-up.js';
import { cooldownWarningOf } from '../diagnose/phrases/safe-commands.js';
import { joinAllNames } from '../diagnose/phrases/suspect-names.js';
import { isGuardedAgainstLocks } from '../engine/node-release.js';
import { globalIdentities, probedNodes } from '../engine/nodes.js';
import { howToReadSwitches } from '../engine/rotation-switches.js';
import type { RunView } from '../judge/run-view.js';
import type { Finding } from '../model/finding.js';
import { isTimeout } from '../model/lost-connection.js';
import type { Observation } from '../model/observation.js';
import { plural } from '../model/plural.js';

function remarkOnOwnCooldowns(view: RunView): readonly string[] {
  const cooldowns = ownCooldownsOf(view);
  if (cooldowns.length === 0) return [];
  const providers = joinAllNames(cooldowns.map(({ provider }) => provider));
  const nodes = joinAllNames(uniq(cooldowns.map(({ node }) => node ?? 'the balancer')));
  const end = new Date(Date.parse(view.record.started.at) + Math.max(...cooldowns.map(({ endMs }) => endMs)));
  const assumption = cooldowns.every(({ isEndStated }) => isEndStated) ? '' : `, if default_error_cooldown is ${DEFAULT_COOLDOWN_SECONDS}`;
  return [
    `this run's chats through ${nodes} put ${providers} into cooldown on all nodes until ${end.toISOString().slice(11, 19)} UTC${assumption}; you can end it earlier (${EXPLAIN_ENABLING})`,
  ];
}

/** A finding normally holds this warning. A run may have none, and a waiver may hide the one that holds it. */
function remarkOnCountedFailures(view: RunView, findings: readonly Finding[], shown: readonly Finding[]): readonly string[] {
  const warning = cooldownWarningOf(view, findings);
  const isInFinding = shown.length > 0 && shown.every(({ waived }) => waived === null);
  return warning === undefined || isInFinding ? [] : [warning];
}

function mayHaveReachedProvider({ question, outcome }: Observation): boolean {
  if (outcome.kind === 'unanswered') return isTimeout(outcome.class);
  return outcome.kind === 'answered' && interpretResponse(question, outcome).meaning.reachedProvider;
}

/** A user's own routes are left out, because the failures of their members do not add up on a node. */
export function remarkOnUnknownMembers(view: RunView): readonly string[] {
  const { ctx, record, responses } = view;
  if (ctx.cluster.allow.includes('harm')) return [];
  const routes = record.observations.flatMap((observation) => {
    const route = observation.question.kind === 'http' ? observation.question.chat?.sentinel : undefined;
    if (route === undefined || !mayHaveReachedProvider(observation)) return [];
    const kind = ctx.contract.parseModel(route)?.kind;
    return kind === 'rotation' || kind === 'autoselect' ? [route] : [];
  });
  const [route, ...others] = uniq(routes).toSorted();
  if (route === undefined) return [];
  const names = others.length === 0 ? route : `${route} and ${plural(others.length, 'other route')}`;
  if (ctx.cluster.isLab && probedNodes(ctx.cluster).some(({ id }) => isGuardedAgainstLocks(ctx, responses, id)))
    return [`a real cluster would give no result for ${names}, because a chat could lock a provider there: ${howToReadSwitches(ctx)}`];
  const why = globalIdentities(ctx.cluster).length === 0 ? 'add a global token' : 'a node did not list the members';
  const lock = mayLockBlindly(view)
    ? '. On a release with locks, this run may also have locked a provider that denies a spec (aisbf-check explain provider-locked)'
    : '';
  return [`cannot prevent a cooldown of the providers behind ${names}: ${why}${lock}`];
}

/** @param shown the findings whose first checks the reader sees */
export const remarksOnCooldowns = (view: RunView, findings: readonly Finding[], shown = findings): readonly string[] => [
  ...remarkOnOwnCooldowns(view),
  ...remarkOnCountedFailures(view, findings, shown),
  ...remarkOnUnknownMembers(view),
];
