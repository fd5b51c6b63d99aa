import { inventoryRowsOf } from '../../changes/sources.js';
import { saysDisabled, whyDisabled } from '../../engine/chat/disabled-providers.js';
import { casesWithIds, identityOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { makeClaim } from '../claims/make-claim.js';
import { isUnknownRoute } from '../facts/case-kinds.js';
import { decisiveChat, modelOfChat } from '../facts/chats.js';
import { passesOnSomeNode } from '../facts/node-comparisons.js';
import { nodesOnOtherDatabase } from '../facts/node-states.js';
import { directCallsToProvider } from '../facts/provider-calls.js';
import { wholeClusterSuspect } from '../facts/suspects.js';
import type { Claim } from '../rule.js';
import { absorbing, failuresOf, type PassFunction, suspectsOf } from './claim-helpers.js';

/** A user's own provider, rotation or autoselect, which is a row in MySQL. */
export interface OwnItem {
  readonly name: string;
  readonly id: string;
  readonly table: string;
  readonly username: string;
  /** The ids that MySQL holds for the user. Undefined if they were not read. */
  readonly storedIds: readonly string[] | undefined;
  readonly isStored: boolean;
}

function itemThatNoNodeKnows(view: RunView, failure: JudgedCase): OwnItem | undefined {
  const chat = decisiveChat(view, failure);
  if (chat === undefined || !(isUnknownRoute(failure) || chat.reading.meaning.code.endsWith('-unknown'))) return undefined;
  const model = view.ctx.contract.parseModel(modelOfChat(chat) ?? '');
  const username = identityOf(view, chat.request.factors.identity)?.username;
  if (model?.kind.startsWith('user-') !== true || username === undefined || passesOnSomeNode(view, failure)) return undefined;
  const kind = model.kind.slice('user-'.length);
  const storedIds = inventoryRowsOf(view, `user-${kind}s`)
    ?.filter((row) => row['username'] === username)
    .map((row) => String(row[`${kind}_id`]));
  return {
    name: `${kind} ${model.id}`,
    id: model.id,
    table: `user_${kind}s`,
    username,
    storedIds,
    isStored: storedIds?.includes(model.id) === true,
  };
}

/** Returns the items that no node knows, if the claim rests on nothing else. */
export function unknownItemsOf(view: RunView, claim: Claim): readonly OwnItem[] {
  const failures = failuresOf(view, claim);
  const items = failures.flatMap((failure) => itemThatNoNodeKnows(view, failure) ?? []);
  const isAboutRoute = claim.finding.culprits.every(({ factor }) => factor === 'route' || factor === 'spec' || factor === 'identity');
  return (isAboutRoute || claim.rule === 'stale-nodes') && items.length === failures.length ? items : [];
}

function claimOfStaleNodes(view: RunView, claim: Claim): Claim {
  const stale = makeClaim('stale-nodes', {
    finding: {
      id: 'node-stale-user-config',
      variant: nodesOnOtherDatabase(view).size > 0 ? 'other-database' : 'lacks-row',
    },
    suspects: [wholeClusterSuspect],
    facts: [],
    explains: casesWithIds(view, claim.restsOn ?? claim.explains),
    attribution: 'everything',
  });
  const merged = absorbing(stale, [claim]);
  return { ...merged, replaced: [claim], finding: { ...merged.finding, severity: claim.finding.severity } };
}

/** Nodes that all refuse a provider are stale, if neither store holds a reason for that. */
function afterSwitches(view: RunView, claim: Claim, provider: string): Claim {
  const refusal = directCallsToProvider(view, provider).find(({ reading }) => saysDisabled(reading.meaning));
  if (refusal === undefined || !whyDisabled(view.ctx, refusal.request, refusal.reading.meaning, view.seen).isDeniedByStores) return claim;
  const stale = makeClaim(claim.rule, {
    finding: { id: 'provider-unavailable', variant: 'not-in-stores' },
    suspects: claim.finding.culprits,
    facts: [...claim.finding.facts, `neither MySQL nor Redis has a disable flag, usage limit or cooldown for ${provider}`],
    next: claim.finding.next,
    explains: [],
  });
  return { ...claim, ...(stale.wording && { wording: stale.wording }), finding: { ...stale.finding, severity: claim.finding.severity } };
}

/** If all nodes agree and the declared MySQL or Redis says otherwise, the fault is one of infrastructure. */
export const blameNodesIfStoresDisagree: PassFunction = (view, claims) =>
  claims.map((claim) => {
    const items = unknownItemsOf(view, claim);
    if (items.length > 0 && items.every(({ isStored }) => isStored)) return claimOfStaleNodes(view, claim);
    const [provider] = claim.finding.id === 'provider-unavailable' ? suspectsOf(claim, 'provider') : [];
    return provider === undefined ? claim : afterSwitches(view, claim, provider);
  });
