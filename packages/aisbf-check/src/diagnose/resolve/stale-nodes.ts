import { casesWithIds, identityOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { inventoryRowsOf } from '../../judge/sql-rows.js';
import type { FactorName } from '../../model/finding.js';
import { makeClaim } from '../claims/make-claim.js';
import { isUnknownRoute } from '../facts/case-kinds.js';
import { decisiveChat, modelOfChat } from '../facts/chats.js';
import { passesOnSomeNode } from '../facts/node-comparisons.js';
import { nodesOnOtherDatabase } from '../facts/node-states.js';
import { wholeClusterSuspect } from '../facts/suspects.js';
import type { Claim } from '../rule.js';
import { absorbing, evidenceIdsOf, failuresOf, type ReviseClaims } from './claim-helpers.js';

/** A provider, rotation or autoselect that a user has configured. AISBF stores it as a row in MySQL, and each node loads it from there. */
export interface UserItem {
  /** Its kind and id, such as `provider alice-home`. */
  readonly name: string;
  readonly id: string;
  readonly table: string;
  readonly username: string;
  /** The ids that the table holds for the user. Undefined if the run did not read it. */
  readonly storedIds: readonly string[] | undefined;
  /** False also if the run did not read the table. */
  readonly isStored: boolean;
}

const STALE_NODES_RULE = 'stale-nodes';

/**
 * Blames the nodes for a user's missing route, if MySQL has that route. The user's configuration is then right, and the nodes are stale.
 * @example Every node responds `400 "User provider 'alice-home' not found"`, but the table `user_providers` has that row. The claim
 * that the route is missing is replaced with `node-stale-user-config`.
 */
export const blameNodesIfMysqlHasRoute: ReviseClaims = (view, claims) =>
  claims.map((claim) => {
    const items = unknownItemsOf(view, claim);
    const doesMysqlHaveAll = items.length > 0 && items.every(({ isStored }) => isStored);
    return doesMysqlHaveAll ? claimAgainstAllNodes(view, claim) : claim;
  });

/** These kinds of suspect only say which request fails: its route, its spec or its token. */
const REQUEST_SUSPECTS: readonly FactorName[] = ['route', 'spec', 'identity'];

/** Returns the users' items that no node knows, if such items account for every failure of the claim. Otherwise it returns none. */
export function unknownItemsOf(view: RunView, claim: Claim): readonly UserItem[] {
  const blamesInfrastructure = claim.finding.culprits.some(({ factor }) => !REQUEST_SUSPECTS.includes(factor));
  // The report calls this function again for the claim that this pass has made, in order to list its items.
  if (blamesInfrastructure && claim.rule !== STALE_NODES_RULE) return [];
  const failures = failuresOf(view, claim);
  const items = failures.flatMap((failure) => itemThatNoNodeKnows(view, failure) ?? []);
  return items.length === failures.length ? items : [];
}

function itemThatNoNodeKnows(view: RunView, failure: JudgedCase): UserItem | undefined {
  const chat = decisiveChat(view, failure);
  if (chat === undefined) return undefined;
  // A test may fail with a result code of its own, as that of a spec does, so the code of the response is tested too.
  const responseCode = chat.reading.meaning.code;
  const saysNotFound = isUnknownRoute(failure) || responseCode === 'route-unknown' || responseCode === 'provider-unknown';
  if (!saysNotFound || passesOnSomeNode(view, failure)) return undefined;

  // The model of a user's item has the kind `user-provider`, `user-rotation` or `user-autoselect`.
  const model = view.ctx.contract.parseModel(modelOfChat(chat) ?? '');
  const username = identityOf(view, chat.request.factors.identity)?.username;
  if (!model?.kind.startsWith('user-') || username === undefined) return undefined;
  const kind = model.kind.slice('user-'.length);
  // For a provider, these are the rows of the table `user_providers`, which has the ids in `provider_id`.
  const rowsOfUser = inventoryRowsOf(view, `user-${kind}s`)?.filter((row) => row['username'] === username);
  const storedIds = rowsOfUser?.map((row) => String(row[`${kind}_id`]));
  const isStored = storedIds?.includes(model.id) === true;
  return { name: `${kind} ${model.id}`, id: model.id, table: `user_${kind}s`, username, storedIds, isStored };
}

/** The new claim explains the same test cases as the former one, and is as severe. */
function claimAgainstAllNodes(view: RunView, former: Claim): Claim {
  // Either the nodes read another database than the one that has the row, or they have not loaded the row.
  const variant = nodesOnOtherDatabase(view).size > 0 ? 'other-database' : 'lacks-row';
  const staleNodes = makeClaim(STALE_NODES_RULE, {
    finding: { id: 'node-stale-user-config', variant },
    suspects: [wholeClusterSuspect],
    facts: [],
    explains: casesWithIds(view, evidenceIdsOf(former)),
    // No node is singled out.
    attribution: 'everything',
  });
  const claim = absorbing(staleNodes, [former]);
  return { ...claim, replaced: [former], finding: { ...claim.finding, severity: former.finding.severity } };
}
