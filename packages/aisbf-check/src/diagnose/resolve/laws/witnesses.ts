import { inventoryRowsOf } from '../../../changes/sources.js';
import { saysDisabled, whyDisabled } from '../../../engine/chat/disabled-providers.js';
import { casesWithIds, identityOf, unique } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { joinAllNames } from '../../describe/suspect-names.js';
import { decisiveChat, modelOfChat } from '../../facts/answerers.js';
import { isUnknownRoute } from '../../facts/case-kinds.js';
import { passesOnSomeNode } from '../../facts/node-comparisons.js';
import { nodesOnOtherDatabase } from '../../facts/node-states.js';
import { directCallsToProvider, isUsersProvider } from '../../facts/provider-calls.js';
import { wholeClusterSuspect } from '../../facts/suspects.js';
import { makeClaim } from '../../make-claim.js';
import type { Claim } from '../../rule.js';
import { absorbing, failuresOf, hasWaiver, type Law, suspectsOf, withFacts } from './law.js';

/** A user's own provider, rotation or autoselect, which is a row in MySQL. */
interface OwnItem {
  readonly name: string;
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
  return { name: `${kind} ${model.id}`, table: `user_${kind}s`, username, storedIds, isStored: storedIds?.includes(model.id) === true };
}

function rowFact({ name, table, username, storedIds, isStored }: OwnItem): string {
  if (storedIds === undefined) return `${table} in MySQL was not read: if it has ${name} of ${username}, the nodes keep an old copy`;
  if (isStored) return `MySQL has ${name} of ${username} in ${table}, and every node reports it as unknown`;
  return `MySQL lacks it too: ${table} has ${joinAllNames(storedIds) || 'no row'} for ${username}`;
}

function afterRows(view: RunView, claim: Claim, items: readonly OwnItem[]): Claim {
  const facts = unique(items.map(rowFact));
  if (!items.every(({ isStored }) => isStored) || hasWaiver(view, claim)) return withFacts(claim, ...facts);
  const stale = makeClaim('witnesses', {
    finding: {
      id: 'node-stale-user-config',
      variant: nodesOnOtherDatabase(view).size > 0 ? 'other-database' : 'lacks-row',
    },
    suspects: [wholeClusterSuspect],
    facts,
    explains: casesWithIds(view, claim.restsOn ?? claim.explains),
    attribution: 'everything',
  });
  const merged = absorbing(stale, [claim]);
  return { ...merged, finding: { ...merged.finding, severity: claim.finding.severity } };
}

/** Nodes that all refuse a provider are stale, if neither store holds a reason for that. */
function afterSwitches(view: RunView, claim: Claim, provider: string): Claim {
  const refusal = directCallsToProvider(view, provider).find(({ reading }) => saysDisabled(reading.meaning));
  if (refusal === undefined || !whyDisabled(view.ctx, refusal.request, refusal.reading.meaning, view.seen).isDeniedByStores) return claim;
  const stale = makeClaim(claim.rule, {
    finding: { id: 'provider-unavailable', variant: 'not-in-stores' },
    suspects: claim.finding.culprits,
    facts: [...claim.finding.facts, `neither MySQL nor Redis holds a switch, usage limit or cooldown for ${provider}`],
    next: claim.finding.next,
    explains: [],
  });
  return { ...claim, ...(stale.wording && { wording: stale.wording }), finding: { ...stale.finding, severity: claim.finding.severity } };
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
  return [`${joinAllNames(unread)} ${unread.length === 1 ? 'was' : 'were'} not read, so only the nodes say so`];
}

function heard(view: RunView, claim: Claim): Claim {
  const failures = failuresOf(view, claim);
  const items = failures.flatMap((failure) => itemThatNoNodeKnows(view, failure) ?? []);
  const isAboutRoute = claim.finding.culprits.every(({ factor }) => factor === 'route' || factor === 'spec' || factor === 'identity');
  if (isAboutRoute && items.length > 0 && items.length === failures.length) return afterRows(view, claim, items);
  const [provider] = claim.finding.id === 'provider-unavailable' ? suspectsOf(claim, 'provider') : [];
  const checked = provider === undefined ? claim : afterSwitches(view, claim, provider);
  const { fix } = checked.finding;
  return fix === 'route-policy' || fix === 'credentials' ? withFacts(checked, ...unreadFacts(view, checked)) : checked;
}

/**
 * If all nodes agree and the declared MySQL or Redis says otherwise, the fault is one of infrastructure. Advice to change route policy has the
 * word of the stores, or says that they were not read.
 */
export const hearStores: Law = (view, claims) => claims.map((claim) => heard(view, claim));
