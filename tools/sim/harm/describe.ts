import { countBy, omit } from 'es-toolkit';
import { harmedRequests, judge } from './oracle.js';
import { type Chat, isError, type Outcome } from './outcome.js';
import { QUESTION, type Scenario } from './scenario.js';

const compact = (value: unknown): string => JSON.stringify(value).replaceAll('"', '');

function describeChat({
  sentMs,
  endMs,
  from,
  node,
  isThroughBalancer,
  model,
  prompt,
  status,
  calls,
  counts,
  cooldowns,
  locked,
}: Chat): string {
  const subject = prompt.includes(QUESTION) ? prompt.replace(QUESTION, 'spec') : 'built-in';
  const sender = from === 'gate' ? `gate (${subject})` : `application ${from}`;
  const results = Object.entries(countBy(calls, ({ member, gave }) => `${member} ${gave}`));
  return [
    `    ${sentMs}-${endMs} ${node}${isThroughBalancer ? ' (balancer)' : ''} ${sender} ${model}: ${status}`,
    ...results.map(([result, times]) => (times === 1 ? result : `${result} x${times}`)),
    ...Object.entries(counts).map(([provider, count]) => `${provider} counts ${count}`),
    ...cooldowns.map((provider) => `COOLDOWN of ${provider}`),
    ...locked.map((provider) => `${provider} is locked`),
  ].join(', ');
}

/** Returns the last errors on the node that started the first cooldown. */
function errorsBeforeCooldown(chats: readonly Chat[]): readonly Chat[] {
  const index = chats.findIndex(({ cooldowns }) => cooldowns.length > 0);
  return chats
    .slice(0, index + 1)
    .filter(({ node, calls }) => node === chats[index]?.node && calls.some(isError))
    .slice(-3);
}

/** Describes a scenario, its result, and the chats that led to its first cooldown, or else all chats. */
export function describeOutcome(scenario: Scenario, outcome: Outcome, withAllChats = false): string {
  const { seed = 0, specs, behaviours = [], applications = [], ...cluster } = omit(scenario, ['clientRequests']);
  const { exitCode, gateChats, plannedChats, seconds, findings, chats, ownLocks } = outcome;
  const cost = `${gateChats.length} chats (${plannedChats} planned) in ${seconds.toFixed(0)} s`;
  return [
    `seed ${seed}: ${judge(scenario, outcome)}; ${harmedRequests(outcome).length} requests harmed; exit ${exitCode}, ${cost}`,
    `  ${specs.length} specs on ${compact(cluster)}`,
    `  broken ${compact(behaviours)}, applications ${compact(applications)}`,
    ...Object.entries(ownLocks).map(([node, providers]) => `  the gate locked ${providers} on ${node}`),
    ...(withAllChats ? [`  first spec ${compact(specs.slice(0, 1))}`] : []),
    ...findings.map(({ severity, id, title }) => `  ${severity} ${id}: ${title}`),
    ...(withAllChats ? chats : errorsBeforeCooldown(chats)).map(describeChat),
  ].join('\n');
}
