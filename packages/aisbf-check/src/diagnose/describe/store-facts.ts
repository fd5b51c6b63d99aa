import type { RunView } from '../../judge/run-view.js';
import { isUsersProvider } from '../facts/provider-calls.js';
import { joinAllNames } from '../phrases/suspect-names.js';
import { suspectsOf } from '../resolve/claim-helpers.js';
import { type UserItem, unknownItemsOf } from '../resolve/stale-nodes.js';
import type { Claim } from '../rule.js';

function rowFact({ name, id, table, username, storedIds, isStored }: UserItem): string {
  if (storedIds === undefined) return `${table} in MySQL was not read: if it has ${name} of ${username}, the nodes keep an old copy`;
  if (isStored) return `MySQL has ${name} of ${username} in ${table}, and every node reports it as unknown`;
  const storedPart = storedIds.find((stored) => id.startsWith(`${stored}/`));
  if (storedPart !== undefined)
    return `${table} in MySQL has ${storedPart} for ${username}, and a user's own route is called by its id alone: remove ${id.slice(storedPart.length)} from the model`;
  return `MySQL lacks it too: ${table} has ${joinAllNames(storedIds) || 'no row'} for ${username}`;
}

const wasRead = (view: RunView, kind: 'sql' | 'redis'): boolean =>
  view.record.observations.some(({ question, outcome }) => question.kind === kind && outcome.kind === 'answered');

function unreadFacts(view: RunView, claim: Claim): readonly string[] {
  const ownProviders = suspectsOf(claim, 'provider').filter((provider) => isUsersProvider(view, provider));
  // The rows hold API keys, so no run reads them.
  if (ownProviders.length > 0)
    return [
      `the settings of ${joinAllNames(ownProviders)} in MySQL were not read: if they have changed, nodes keep the old ones until they restart`,
    ];
  const unread = [...(wasRead(view, 'sql') ? [] : ['MySQL']), ...(wasRead(view, 'redis') ? [] : ['Redis'])];
  if (claim.finding.fix !== 'route-policy' || unread.length === 0) return [];
  return [`${joinAllNames(unread)} ${unread.length === 1 ? 'was' : 'were'} not read, so this is based on the nodes' responses alone`];
}

/** Advice to change route policy has the word of the stores, or says that they were not read. */
export function storeFacts(view: RunView, claim: Claim): readonly string[] {
  const items = unknownItemsOf(view, claim);
  if (items.length > 0) return items.map(rowFact);
  return claim.finding.fix === 'route-policy' || claim.finding.fix === 'credentials' ? unreadFacts(view, claim) : [];
}
