import { uniqBy } from 'es-toolkit';
import type { Exchange } from '../../contracts/exchange.js';
import {
  casesWithIds,
  dataStrings,
  failedWith,
  groupedBy,
  isFailedCase,
  isOfCheck,
  isPassedCase,
  unique,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { makeClaim } from '../claims/make-claim.js';
import { isDirect } from '../facts/case-kinds.js';
import { chatsOf, decisiveChat, isProviderError, modelOfChat, nodeOfChat, reachableProvidersOf } from '../facts/chats.js';
import { sameCaseOnEachNode } from '../facts/node-comparisons.js';
import { nodeListings } from '../facts/node-listings.js';
import { isCompleted } from '../facts/provider-calls.js';
import { nodeSuspect } from '../facts/suspects.js';
import { uncachedChatCommand } from '../phrases/follow-up.js';
import { joinNamesShort } from '../phrases/suspect-names.js';
import type { Claim } from '../rule.js';
import { absorbing, failuresOf, type PassFunction, replacing, suspectsOf } from './claim-helpers.js';

const FILE_OF_ITEM: Readonly<Record<string, string>> = {
  providers: 'providers.json',
  'provider-settings': 'providers.json',
  rotations: 'rotations.json',
  autoselects: 'autoselect.json',
};

const isDifference = (testCase: JudgedCase): boolean =>
  isOfCheck(testCase, 'same-inventory', 'same-version', 'consistency') && failedWith(testCase, 'differs', 'differs-no-majority');

export const differencesOf = (view: RunView, claim: Claim): readonly JudgedCase[] =>
  claim.rule === 'inventory' ? casesWithIds(view, claim.explains).filter(isDifference) : [];

/** The listings `root` and `models` only repeat the ids in the others. */
export const isOfSetting = ({ cell }: JudgedCase): boolean => cell.part !== 'root' && cell.part !== 'models';

/** One compared item on which the nodes differ. */
interface Setting {
  readonly item: string;
  /** The nodes, grouped by their value. */
  readonly groups: readonly (readonly string[])[];
  /** The ids in the differing values, such as that of a provider. */
  readonly names: ReadonlySet<string>;
}

function settingOf(view: RunView, difference: JudgedCase): Setting {
  const comparisons = sameCaseOnEachNode(view, difference);
  const lines = comparisons.flatMap((testCase) => dataStrings(testCase, 'diff'));
  return {
    item: difference.cell.part ?? '',
    groups: uniqBy(
      comparisons.map((testCase) => dataStrings(testCase, 'nodes')),
      (nodes) => nodes.join(),
    ).filter(({ length }) => length > 0),
    // An id may hold dots, which also separate the keys of a path.
    names: new Set(lines.flatMap((line) => line.match(/[\w.-]+/g) ?? []).flatMap((word) => [word, word.replace(/\.[^.]*$/, '')])),
  };
}

/** A version, or a value that the user compares, may matter to any request. */
const isGeneral = ({ item }: Setting): boolean => FILE_OF_ITEM[item] === undefined;
const isOfProviders = ({ item }: Setting): boolean => FILE_OF_ITEM[item] === 'providers.json';

function governs(view: RunView, setting: Setting, chat: Exchange): boolean {
  if (isGeneral(setting)) return true;
  const reachesNamedProvider = reachableProvidersOf(chat).some((provider) => setting.names.has(provider));
  if (isOfProviders(setting)) return reachesNamedProvider;
  const model = view.ctx.contract.parseModel(modelOfChat(chat) ?? '');
  if (setting.names.has(model?.id ?? '')) return chat.request.chat?.kind !== 'direct';
  const rotations = nodeListings(view).flatMap(({ autoselects }) => autoselects.get(model?.id ?? '')?.rotations ?? []);
  return model?.kind === 'autoselect' && (reachesNamedProvider || rotations.some((id) => setting.names.has(id)));
}

function mayFollowFrom(view: RunView, setting: Setting, failure: JudgedCase): boolean {
  // Tokens and connections depend on none of the compared settings.
  if (failedWith(failure, 'refused', 'gateway-error')) return false;
  const chat = decisiveChat(view, failure);
  if (chat !== undefined) return governs(view, setting, chat);
  return isGeneral(setting) && (isOfCheck(failure, 'specs') || failedWith(failure, 'unexpected-status', 'internal-error', 'garbage'));
}

/** Returns where the requests fail that the setting may affect, and where the same requests pass. */
function outcomesOf(view: RunView, setting: Setting, failures: readonly JudgedCase[]) {
  const compared = failures.filter(isDirect).flatMap((failure) => {
    const equalCases = sameCaseOnEachNode(view, failure);
    return equalCases.some(isPassedCase) ? [failure, ...equalCases.filter(isPassedCase)] : [];
  });
  // The chat that tests a member of a route has no test case.
  const calls = chatsOf(view).filter(
    (chat) =>
      isOfProviders(setting) && chat.request.chat?.kind === 'direct' && chat.request.to.kind === 'node' && governs(view, setting, chat),
  );
  const comparedCalls = [...groupedBy(calls, modelOfChat).values()]
    .filter((same) => same.some(isProviderError) && same.some(isCompleted))
    .flat();
  const failedCalls = comparedCalls.filter(isProviderError);
  return {
    failing: unique([...compared.filter(isFailedCase).map(({ cell }) => cell.node), ...failedCalls.map(nodeOfChat)]),
    working: unique([...compared.filter(isPassedCase).map(({ cell }) => cell.node), ...comparedCalls.filter(isCompleted).map(nodeOfChat)]),
    failedCalls,
  };
}

function isSymptomOf(view: RunView, setting: Setting, claim: Claim): boolean {
  if (claim.rule === 'inventory') return false;
  const failures = failuresOf(view, claim);
  if (failures.length > 0) return failures.every((failure) => mayFollowFrom(view, setting, failure));
  return isOfProviders(setting) && suspectsOf(claim, 'provider').some((provider) => setting.names.has(provider));
}

function blameWhereItFails(view: RunView, claims: readonly Claim[], setting: Setting): readonly Claim[] {
  const drifts = claims.filter((claim) => differencesOf(view, claim).some(({ cell }) => cell.part === setting.item));
  // A declaration, or a route that needs what some nodes lack, has decided already.
  const isByMajority = (claim: Claim): boolean =>
    claim.wording?.variants.every((variant) => variant === undefined || variant === 'no-majority') === true &&
    !failuresOf(view, claim).some((failure) => failedWith(failure, 'not-as-declared'));
  if (drifts.length === 0 || !drifts.every(isByMajority)) return claims;
  const candidates = claims.filter((claim) => isSymptomOf(view, setting, claim));
  const attached = drifts
    .flatMap((claim) => casesWithIds(view, claim.explains))
    .filter((testCase) => isFailedCase(testCase) && !isDifference(testCase));
  const failures = [
    ...candidates.flatMap((claim) => failuresOf(view, claim)),
    ...attached.filter((one) => mayFollowFrom(view, setting, one)),
  ];
  const { failing, working, failedCalls } = outcomesOf(view, setting, failures);
  const nodesLike = (nodes: readonly (string | undefined)[]) =>
    setting.groups.filter((group) => group.some((node) => nodes.includes(node))).flat();
  const [suspects, healthy] = [nodesLike(failing), nodesLike(working)];
  if (suspects.length === 0 || healthy.length === 0 || suspects.some((node) => healthy.includes(node))) return claims;
  const isBlamedAlready = drifts.every((claim) => suspectsOf(claim, 'node').every((node) => suspects.includes(node)));
  // Nothing ties a failure to a general setting but its place, which two faults of one node share too.
  if (isGeneral(setting) && isBlamedAlready) return claims;
  const isOnSuspects = (claim: Claim): boolean =>
    [
      ...suspectsOf(claim, 'node'),
      ...failuresOf(view, claim)
        .filter(isDirect)
        .map(({ cell }) => cell.node ?? ''),
    ].every((node) => suspects.includes(node));
  const symptoms = candidates.filter(isOnSuspects);
  const cause = makeClaim('inventory', {
    finding: {
      id: setting.item === 'version' ? 'node-other-version' : 'node-config-differs',
      variants: ['fails-there'],
      values: { working: joinNamesShort(healthy), setting: FILE_OF_ITEM[setting.item] ?? setting.item },
    },
    suspects: suspects.map(nodeSuspect),
    facts: [],
    next: failedCalls[0] && uncachedChatCommand(view, failedCalls[0].request),
    explains: [...drifts.flatMap((claim) => differencesOf(view, claim)), ...symptoms.flatMap((claim) => failuresOf(view, claim))],
  });
  return replacing(claims, [...drifts, ...symptoms], absorbing(cause, [...drifts, ...symptoms]));
}

/** Where nodes differ in a setting, the suspects are those on which requests fail. The majority decides only if nothing fails. */
export const preferWhatWorks: PassFunction = (view, claims) => {
  const differences = uniqBy(
    claims.flatMap((claim) => differencesOf(view, claim)),
    ({ cell }) => cell.part,
  );
  if (view.vantages !== undefined) return claims;
  return differences.filter(isOfSetting).reduce((all, difference) => blameWhereItFails(view, all, settingOf(view, difference)), claims);
};
