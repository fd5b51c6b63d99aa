import { uniqBy } from 'es-toolkit';
import type { Exchange } from '../../contracts/exchange.js';
import { casesWithIds, dataStrings, failedWith, isOfCheck } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { decisiveChat, modelOfChat, reachableProvidersOf } from '../facts/chats.js';
import { sameCaseOnEachNode } from '../facts/node-comparisons.js';
import { nodeListings } from '../facts/node-listings.js';
import type { Claim } from '../rule.js';

/**
 * Something that should be equal on all nodes and is not, such as their providers or their version.
 * @example Only `aisbf-1` has another endpoint for `beta`. The item is `providers`, and the groups are `aisbf-1` and the other nodes.
 * The diff has the line `~ beta.endpoint: "http://old" -> "http://new"`, so `beta` is among the mentioned ids.
 */
export interface DifferingSetting {
  /** What was compared. A test case that compares nodes has this name in `cell.part`. */
  readonly item: string;
  /** The nodes in one group have the same value. */
  readonly nodeGroups: readonly (readonly string[])[];
  /** The words in the lines that differ. The ids of the affected providers and routes are among them. */
  readonly mentionedIds: ReadonlySet<string>;
}

/** The configuration file of AISBF from which each compared item comes. */
const FILE_BY_ITEM: Readonly<Record<string, string>> = {
  providers: 'providers.json',
  'provider-settings': 'providers.json',
  rotations: 'rotations.json',
  autoselects: 'autoselect.json',
};

export const displayNameOf = ({ item }: DifferingSetting): string => FILE_BY_ITEM[item] ?? item;

/** True for an item that comes from none of these files: the version, or a value that the user has asked to compare. */
export const mayAffectAnyRequest = ({ item }: DifferingSetting): boolean => FILE_BY_ITEM[item] === undefined;

export const isProviderSetting = ({ item }: DifferingSetting): boolean => FILE_BY_ITEM[item] === 'providers.json';

/** True if the test case compared a node with the others, and found that it differs. */
export const isDifference = (testCase: JudgedCase): boolean =>
  isOfCheck(testCase, 'same-inventory', 'same-version', 'consistency') && failedWith(testCase, 'differs', 'differs-no-majority');

/** Returns the failed comparisons behind a claim (proposed finding) that nodes differ. Only the rule `inventory` makes such claims. */
export const differencesOf = (view: RunView, claim: Claim): readonly JudgedCase[] =>
  claim.rule === 'inventory' ? casesWithIds(view, claim.explains).filter(isDifference) : [];

/** False for the items `root` (`GET /`) and `models`. They are no settings, but only list the ids of the providers and routes again. */
export const isOfSetting = ({ cell }: JudgedCase): boolean => cell.part !== 'root' && cell.part !== 'models';

/** Matches a key path such as `beta.endpoint`, or a single id or value. */
const WORD = /[\w.-]+/g;
/** Matches the last key of a path, such as `.endpoint`. */
const LAST_KEY = /\.[^.]*$/;

/** Collects what the comparisons on all nodes say about the item that this failed comparison is about. */
export function settingOf(view: RunView, difference: JudgedCase): DifferingSetting {
  const comparisons = sameCaseOnEachNode(view, difference);
  // Each comparison lists the nodes that have the same value as its own node.
  const groups = comparisons.map((comparison) => dataStrings(comparison, 'nodes')).filter(({ length }) => length > 0);
  const diffLines = comparisons.flatMap((comparison) => dataStrings(comparison, 'diff'));
  const words = diffLines.flatMap((line) => line.match(WORD) ?? []);
  return {
    item: difference.cell.part ?? '',
    nodeGroups: uniqBy(groups, (nodes) => nodes.join()),
    // A word with a dot may be a path (`beta.endpoint`) or an id (`gpt-4.1`), so it is kept both with and without its last key.
    mentionedIds: new Set(words.flatMap((word) => [word, word.replace(LAST_KEY, '')])),
  };
}

/**
 * True if the setting can change the outcome of the chat.
 * @example Another endpoint for `beta` affects a chat that may reach `beta`, and no chat that can only reach `gamma`.
 */
export function affectsChat(view: RunView, setting: DifferingSetting, chat: Exchange): boolean {
  if (mayAffectAnyRequest(setting)) return true;
  const isMentioned = (id: string): boolean => setting.mentionedIds.has(id);
  const reachesMentionedProvider = reachableProvidersOf(chat).some(isMentioned);
  if (isProviderSetting(setting)) return reachesMentionedProvider;

  // The setting is about routes: rotations or autoselects. The `model` of a chat names its route, or in a direct chat its provider.
  const model = view.ctx.contract.parseModel(modelOfChat(chat) ?? '');
  const usesRoute = chat.request.chat?.kind !== 'direct';
  if (isMentioned(model?.id ?? '')) return usesRoute;
  if (model?.kind !== 'autoselect') return false;
  // An autoselect chooses among providers and rotations, so it is affected by a difference in any of them.
  const memberRotations = nodeListings(view).flatMap(({ autoselects }) => autoselects.get(model.id)?.rotations ?? []);
  return reachesMentionedProvider || memberRotations.some(isMentioned);
}

/** True if the setting can be the reason why the test case failed. */
export function mayCauseFailure(view: RunView, setting: DifferingSetting, failure: JudgedCase): boolean {
  // A rejected token (`refused`) or an error of a gateway, such as `502`, depends on none of the compared settings.
  if (failedWith(failure, 'refused', 'gateway-error')) return false;
  const chat = decisiveChat(view, failure);
  if (chat !== undefined) return affectsChat(view, setting, chat);
  // The request was no chat, so providers and routes do not matter. Specs are a user's YAML tests, and `garbage` is a malformed response.
  const gotWrongResponse = isOfCheck(failure, 'specs') || failedWith(failure, 'unexpected-status', 'internal-error', 'garbage');
  return gotWrongResponse && mayAffectAnyRequest(setting);
}
