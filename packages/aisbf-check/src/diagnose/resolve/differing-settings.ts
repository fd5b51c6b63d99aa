import { isEqual, partition, uniqBy, without } from 'es-toolkit';
import type { Exchange } from '../../contracts/exchange.js';
import { casesWithIds, dataStrings, failedWith, isOfCheck } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { decisiveChat, modelOfChat, reachableProvidersOf } from '../facts/chats.js';
import { decisiveExchange } from '../facts/exchanges.js';
import { sameCaseOnEachNode } from '../facts/node-comparisons.js';
import { nodeListings } from '../facts/node-listings.js';
import { commonPermanentCause } from '../facts/provider-calls.js';
import { hasError } from '../facts/spec-cases.js';
import type { Claim } from '../rule.js';

/**
 * Something that should be equal on all nodes and is not, such as their providers or their version.
 * @example Only `aisbf-1` has another endpoint for `beta`. The name is `providers`, and the groups are `aisbf-1` and the other nodes.
 * The diff has the line `~ beta.endpoint: "http://old" -> "http://new"`, so `beta` is among the mentioned ids.
 */
export interface DifferingSetting {
  readonly name: string;
  /** The nodes in one group have the same value. */
  readonly nodeGroups: readonly (readonly string[])[];
  /** The words in the lines that differ. The ids of the affected providers and routes are among them. */
  readonly mentionedIds: ReadonlySet<string>;
  /** The paths of the listings that show the difference, such as `/api/rotations` and `/api/models` for a missing rotation. */
  readonly listings: readonly string[];
}

/** The configuration file of AISBF from which each setting comes. */
const FILE_BY_SETTING: Readonly<Record<string, string>> = {
  providers: 'providers.json',
  'provider-settings': 'providers.json',
  rotations: 'rotations.json',
  switches: 'rotations.json',
  autoselects: 'autoselect.json',
};

export const displayNameOf = ({ name }: DifferingSetting): string => FILE_BY_SETTING[name] ?? name;

export const isModelList = ({ name }: DifferingSetting): boolean => name === 'models';

/** True for a setting that comes from none of these files: the version, or a value that the user has asked to compare. */
export const mayAffectAnyRequest = (setting: DifferingSetting): boolean =>
  FILE_BY_SETTING[setting.name] === undefined && !isModelList(setting);

export const isProviderSetting = ({ name }: DifferingSetting): boolean => FILE_BY_SETTING[name] === 'providers.json';

/** True if the test case compared a node with the others, and found that it differs. */
export const isDifference = (judged: JudgedCase): boolean =>
  isOfCheck(judged, 'same-inventory', 'same-version', 'consistency') && failedWith(judged, 'differs', 'differs-no-majority');

/** Returns the failed comparisons behind a claim that nodes differ. Only the rule `inventory` makes such claims. */
export const differencesOf = (view: RunView, claim: Claim): readonly JudgedCase[] =>
  claim.rule === 'inventory' ? casesWithIds(view, claim.explains).filter(isDifference) : [];

export const settingNameOf = (comparison: JudgedCase): string | undefined => comparison.test.part;

/** False for `root` (`GET /`) and `models`. Those are compared like settings, but mostly list the ids of the providers and routes again. */
export const isOfSetting = (comparison: JudgedCase): boolean => !['root', 'models'].includes(settingNameOf(comparison) ?? '');

/** Matches a key path such as `beta.endpoint`, or a single id or value. */
const WORD = /[\w.-]+/g;
/** Matches the last key of a path, such as `.endpoint`. */
const LAST_KEY = /\.[^.]*$/;

/** Collects what the comparisons on all nodes say about the setting that this failed comparison is about. */
function settingOf(view: RunView, difference: JudgedCase): DifferingSetting {
  const comparisons = sameCaseOnEachNode(view, difference);
  // Each comparison lists the nodes that have the same value as its own node.
  const groups = comparisons.map((comparison) => dataStrings(comparison, 'nodes')).filter(({ length }) => length > 0);
  const diffLines = comparisons.flatMap((comparison) => dataStrings(comparison, 'diff'));
  const words = diffLines.flatMap((line) => line.match(WORD) ?? []);
  return {
    name: settingNameOf(difference) ?? '',
    nodeGroups: uniqBy(groups, (nodes) => nodes.join()),
    // A word with a dot may be a path (`beta.endpoint`) or an id (`gpt-4.1`), so it is kept both with and without its last key.
    mentionedIds: new Set(words.flatMap((word) => [word, word.replace(LAST_KEY, '')])),
    listings: comparisons.flatMap((comparison) => listingReadBy(view, comparison) ?? []),
  };
}

/** Nodes serve a listing with and without `/v1`, and a user's list of models includes the global ones. */
function listingReadBy(view: RunView, judged: JudgedCase): string | undefined {
  const path = decisiveExchange(view, judged)?.request.path.replace(/\?.*/, '');
  return path?.replace(/^(\/api)?\/v1\//, '/api/').replace(/^\/api\/u\/[^/]+\/models$/, '/api/models');
}

const splitNodesAlike = (a: DifferingSetting, b: DifferingSetting): boolean => isEqual(a.nodeGroups, b.nodeGroups);

/** The list of models counts as a setting if no other accounts for it, because a node also lists what it has fetched from its providers. */
export function differingSettings(view: RunView, differences: readonly JudgedCase[]): readonly DifferingSetting[] {
  const [ofSettings, ofSummaries] = partition(uniqBy(differences, settingNameOf), isOfSetting);
  const summaries = ofSummaries.map((difference) => settingOf(view, difference));
  const settings = ofSettings.map((difference) => {
    const setting = settingOf(view, difference);
    const sources = [setting, ...summaries.filter((summary) => splitNodesAlike(summary, setting))];
    return { ...setting, listings: sources.flatMap(({ listings }) => listings) };
  });
  const modelLists = summaries.filter(isModelList).filter((list) => !settings.some((setting) => splitNodesAlike(list, setting)));
  return [...settings, ...modelLists];
}

/**
 * True if the setting can change the outcome of the chat.
 * @example Another endpoint for `beta` affects a chat that may reach `beta`, and no chat that can only reach `gamma`.
 */
export function affectsChat(view: RunView, setting: DifferingSetting, chat: Exchange): boolean {
  if (mayAffectAnyRequest(setting)) return true;
  if (isModelList(setting)) return lacksListedModel(setting, chat);
  return isProviderSetting(setting) ? mentionsAny(setting, reachableProvidersOf(chat)) : differsInRouteOf(view, setting, chat);
}

/** A node also drops the models of a provider whose key is rejected. The list is then an effect, so only an unknown model counts. */
function lacksListedModel({ mentionedIds }: DifferingSetting, chat: Exchange): boolean {
  const isInDiff =
    modelOfChat(chat)
      ?.match(WORD)
      ?.every((word) => mentionedIds.has(word)) === true;
  return isInDiff && (chat.reading.meaning.code.endsWith('-unknown') || commonPermanentCause([chat]) === 'model');
}

const mentionsAny = ({ mentionedIds }: DifferingSetting, ids: readonly string[]): boolean => ids.some((id) => mentionedIds.has(id));

/** For a difference in routes: one in the rotation `chat` affects `rotation/chat`, and each autoselect that may hand a chat on to it. */
function differsInRouteOf(view: RunView, setting: DifferingSetting, chat: Exchange): boolean {
  const target = view.ctx.contract.parseModel(modelOfChat(chat) ?? '');
  const isTargetInDiff = setting.mentionedIds.has(target?.id ?? '');
  if (target?.kind === 'autoselect' && !isTargetInDiff) {
    const rotations = nodeListings(view).flatMap(({ autoselects }) => autoselects.get(target.id)?.rotations ?? []);
    return mentionsAny(setting, [...rotations, ...reachableProvidersOf(chat)]);
  }
  // The diff of a route also names its providers, such as `beta`. A direct chat with `beta` uses no route, and is not affected.
  return isTargetInDiff && chat.request.chat?.kind !== 'direct';
}

const STATUSES_OF_MISSING_ITEM: readonly unknown[] = [400, 404];

/** True if a spec read a listing that differs, or an item from its diff as in `/api/rotations/new`, and disagreed with what it found. */
function readsDifference(view: RunView, setting: DifferingSetting, failure: JudgedCase): boolean {
  const path = isOfCheck(failure, 'specs') ? listingReadBy(view, failure) : undefined;
  if (path === undefined) return false;
  const hasWrongContent = !hasError(failure);
  if (setting.listings.includes(path)) return hasWrongContent;
  const namesItem = mentionsAny(setting, without(path.split('/'), 'api', 'models'));
  return namesItem && (hasWrongContent || STATUSES_OF_MISSING_ITEM.includes(failure.basis?.status));
}

/** True if the setting can be the reason why the test case failed. */
export function mayCauseFailure(view: RunView, setting: DifferingSetting, failure: JudgedCase): boolean {
  // A rejected token (`refused`) or an error of a gateway, such as `502`, depends on none of the compared settings.
  if (failedWith(failure, 'refused', 'gateway-error')) return false;
  const chat = decisiveChat(view, failure);
  if (chat !== undefined) return affectsChat(view, setting, chat);
  if (readsDifference(view, setting, failure)) return true;
  // Providers and routes matter to no other request. `garbage` is a malformed response.
  const gotWrongResponse = isOfCheck(failure, 'specs') || failedWith(failure, 'unexpected-status', 'internal-error', 'garbage');
  return gotWrongResponse && mayAffectAnyRequest(setting);
}
