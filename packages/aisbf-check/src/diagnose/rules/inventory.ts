import { uniq } from 'es-toolkit';
import {
  casesOfCheck,
  dataString,
  didNotPass,
  directCasesOn,
  directChatsOn,
  failedWith,
  isFailedCase,
  isOfCheck,
  isPassedCase,
  isUser,
  probedNodesOf,
  sameChatOnEachNode,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { makeClaim } from '../claims/make-claim.js';
import type { NamedFinding } from '../claims/named-finding.js';
import { isUnknownRoute } from '../facts/case-kinds.js';
import { type ConfigGap, configGaps } from '../facts/config-gaps.js';
import {
  balancerChatsExplainedBy,
  balancerReadsExplainedBy,
  cacheReadsDependingOn,
  isBlockedByOtherFailure,
} from '../facts/consequences.js';
import { nodesWithoutAuth } from '../facts/node-states.js';
import { nodeSuspect } from '../facts/suspects.js';
import type { Claim, Rule } from '../rule.js';
import { configGapClaim, differencesOf } from './config-gap-claim.js';

const comparisons = memoizePerObject((view: RunView): readonly JudgedCase[] => [
  ...casesOfCheck(view, 'same-inventory'),
  ...casesOfCheck(view, 'same-version'),
  ...casesOfCheck(view, 'consistency'),
]);

const differs = (judged: JudgedCase): boolean => failedWith(judged, 'differs', 'differs-no-majority', 'empty');

/** A user's routes are rows of the database, so they say nothing about the configuration files of a node. */
const isOnUserRoute = (judged: JudgedCase): boolean => dataString(judged, 'kind')?.startsWith('user-') === true;

/** A node with authentication disabled knows no user, so its failures for users say nothing about its configuration. */
const isUserOnNodeWithoutAuth = (view: RunView, judged: JudgedCase): boolean =>
  isUser(view, judged.test.identity) && nodesWithoutAuth(view).has(judged.test.node ?? '');

/** Returns the chats that fail because this node lacks a global route, although another node serves that route. */
const chatsOverMissingRoutes = (view: RunView, node: string): readonly JudgedCase[] =>
  directChatsOn(view, node).filter(
    (judged) =>
      isUnknownRoute(judged) &&
      !isOnUserRoute(judged) &&
      !isUserOnNodeWithoutAuth(view, judged) &&
      sameChatOnEachNode(view, judged).some(isPassedCase),
  );

const comparedItemsOf = (cases: readonly JudgedCase[]): readonly string[] => uniq(cases.flatMap((judged) => judged.test.part ?? []));

const isVersion = (judged: JudgedCase): boolean => judged.test.part === 'version';

function effectsOfDrift(view: RunView, node: string, differences: readonly JudgedCase[]): readonly JudgedCase[] {
  const lacksRoutes = chatsOverMissingRoutes(view, node).length > 0;
  const providersDiffer = differences.some((judged) => judged.test.part === 'providers');
  // The cache test chats over a provider, so it is affected if the providers differ.
  const cacheCases = providersDiffer
    ? casesOfCheck(view, 'shared-cache').filter(
        (judged) => (judged.test.node === node && isFailedCase(judged)) || dataString(judged, 'because') === 'endpoint-differs',
      )
    : [];
  return [
    ...directCasesOn(view, node).filter(
      (judged) =>
        isUnknownRoute(judged) ||
        failedWith(judged, 'empty') ||
        ((lacksRoutes || isOfCheck(judged, 'shared-cache')) && isBlockedByOtherFailure(judged)),
    ),
    ...cacheReadsDependingOn(view, [node]),
    ...cacheCases,
    ...balancerChatsExplainedBy(view, node, isUnknownRoute),
  ];
}

/** A node that differs from the other nodes. */
interface Drift {
  readonly node: string;
  readonly differences: readonly JudgedCase[];
  /** The comparisons that fail on other nodes because of this node. */
  readonly alsoExplains: readonly JudgedCase[];
}

function claimForDrift(view: RunView, { node, differences, alsoExplains }: Drift, all: readonly Drift[]): Claim {
  const failedReads = balancerReadsExplainedBy(
    view,
    all.map((drift) => drift.node),
  );
  const items = comparedItemsOf(differences).join(', ');
  const missingRoutes = uniq(chatsOverMissingRoutes(view, node).flatMap(({ test }) => test.route ?? []));
  return makeClaim('inventory', {
    finding: differences.some(isVersion)
      ? { id: 'node-other-version' }
      : { id: 'node-config-differs', variant: items === 'models' ? 'model-list' : undefined },
    suspects: [nodeSuspect(node)],
    facts: [
      ...(items === 'provider-settings' ? [] : [`${node} differs in: ${items || 'the routes it knows'}`]),
      ...(missingRoutes.length > 0 ? [`${node} does not know: ${missingRoutes.join(', ')}`] : []),
    ],
    explains: [...differences, ...alsoExplains, ...effectsOfDrift(view, node, differences), ...failedReads],
  });
}

/**
 * A node without any rotation differs from all others, so its gap explains the comparisons that fail on the complete nodes. It does not
 * explain those of a node that has a gap of its own.
 */
function belongsToOtherGap({ test: { node = '' } }: JudgedCase, gap: ConfigGap, gaps: readonly ConfigGap[]): boolean {
  if (gap.lacking.includes(node)) return false;
  const gapsOfOtherSort = gaps.filter(({ emptyKind }) => emptyKind !== gap.emptyKind);
  return gapsOfOtherSort.some(({ lacking, having }) => lacking.includes(node) || (gap.emptyKind === undefined && having.includes(node)));
}

/** A gap is left out if a lacking node runs another version, because the finding about the version says more. */
function claimsForGaps(view: RunView, failures: readonly JudgedCase[]): readonly Claim[] {
  const versionFailures = failures.filter(isVersion);
  const differences = failures.filter((judged) => !isVersion(judged) && (differs(judged) || passesOnAnotherNode(view, judged)));
  const gaps = configGaps(view).filter(({ lacking }) => !versionFailures.some(({ test }) => lacking.includes(test.node ?? '')));
  return gaps.map((gap) => {
    const gapDifferences = differencesOf(gap, differences).filter((judged) => !belongsToOtherGap(judged, gap, gaps));
    const routesOfOtherGaps = gaps.flatMap(({ routes }) => routes).filter((route) => !gap.routes.includes(route));
    const effects = [
      ...gap.lacking.flatMap((node) => effectsOfDrift(view, node, gapDifferences)),
      ...balancerReadsExplainedBy(view, gap.lacking),
    ];
    const effectsOfThisGap = effects.filter(({ test }) => !routesOfOtherGaps.includes(test.route ?? ''));
    return configGapClaim(view, gap, gapDifferences, effectsOfThisGap);
  });
}

/** Without a majority, any of the nodes may be the wrong one. */
function noMajorityClaim(view: RunView, failures: readonly JudgedCase[]): Claim {
  const nodes = probedNodesOf(view).filter((node) => failures.some((judged) => judged.test.node === node));
  const versionsDiffer = failures.some(isVersion);
  return makeClaim('inventory', {
    finding: { id: versionsDiffer ? 'node-other-version' : 'node-config-differs', variant: 'no-majority' },
    suspects: nodes.map(nodeSuspect),
    facts: [`they differ in: ${comparedItemsOf(failures).join(', ')}; no value has a majority`],
    explains: failures,
    attribution: 'ambiguous',
    rivals: nodes.map((node) => [nodeSuspect(node)]),
  });
}

/** A title has 70 characters. This many are left for the id of a `consistency` entry plus its `project` (which selects the value). */
const MAX_ID_AND_PROJECTION_LENGTH = 29;

function notAsDeclaredFinding(view: RunView, item: string, failures: readonly JudgedCase[]): NamedFinding {
  const id = 'not-as-declared';
  const isConsistencyEntry = failures.every((judged) => isOfCheck(judged, 'consistency'));
  const entry = isConsistencyEntry ? view.ctx.cluster.consistency.find((candidate) => candidate.id === item) : undefined;
  if (failures.every((judged) => failedWith(judged, 'empty'))) {
    if (entry?.project === undefined) return { id, variant: 'no-value', values: { item } };
    const fitsTitle = item.length + entry.project.length <= MAX_ID_AND_PROJECTION_LENGTH;
    return { id, variant: 'spec-no-match', values: { item, projection: fitsTitle ? entry.project : '`project`' } };
  }
  if (entry === undefined) return { id, values: { item } };
  return { id, variant: entry.value === undefined ? 'spec-rows' : 'spec-value', values: { item } };
}

/** Returns a claim for each item that is not as declared on several nodes, and is as declared on none. */
function notAsDeclaredClaims(view: RunView): readonly Claim[] {
  const failures = comparisons(view).filter((judged) => failedWith(judged, 'not-as-declared', 'empty'));
  const checkAndItemKeys = uniq(failures.map((judged) => `${judged.test.check} ${judged.test.part}`));
  return checkAndItemKeys.flatMap((checkAndItemKey) => {
    const comparesSameItem = (judged: JudgedCase): boolean => `${judged.test.check} ${judged.test.part}` === checkAndItemKey;
    const failuresOfItem = failures.filter(comparesSameItem);
    const part = failuresOfItem[0]?.test.part ?? '';
    const passesSomewhere = comparisons(view).some((judged) => comparesSameItem(judged) && isPassedCase(judged));
    if (passesSomewhere || failuresOfItem.length < 2) return [];
    return [
      makeClaim('inventory', {
        finding: notAsDeclaredFinding(view, part, failuresOfItem),
        suspects: [{ factor: 'everything', level: '*' }],
        facts: [`${part} is not as declared on ${failuresOfItem.length} nodes; they may still agree with each other`],
        explains: failuresOfItem,
        attribution: 'everything',
      }),
    ];
  });
}

export const inventory: Rule = {
  id: 'inventory',
  propose(view) {
    const differing = comparisons(view).filter((judged) => differs(judged) || failedWith(judged, 'not-as-declared'));
    const gapClaims = claimsForGaps(view, differing);
    const explainedByGaps = new Set(gapClaims.flatMap(({ explains }) => explains));
    const failures = differing.filter(({ id }) => !explainedByGaps.has(id));
    const withoutMajority = failures.filter((judged) => failedWith(judged, 'differs-no-majority'));
    const outvotedButDeclared = outvotedDeclaredVersions(view, failures);
    const nodesLackingRoutes = probedNodesOf(view).filter((node) =>
      chatsOverMissingRoutes(view, node).some(({ id }) => !explainedByGaps.has(id)),
    );
    const drifts = probedNodesOf(view).flatMap((node): readonly Drift[] => {
      const differencesOfNode = failures.filter(
        (judged) =>
          judged.test.node === node &&
          !withoutMajority.includes(judged) &&
          !outvotedButDeclared.includes(judged) &&
          passesOnAnotherNode(view, judged),
      );
      // A node is certainly wrong if it lacks routes that other nodes serve, even if it belongs to the majority.
      const isCertainlyWrong = nodesLackingRoutes.includes(node) && nodesLackingRoutes.length < probedNodesOf(view).length;
      if (differencesOfNode.length === 0 && !isCertainlyWrong) return [];
      // If the versions differ, the declared release decides which nodes are wrong.
      const otherVersionFailures = differencesOfNode.some(runsUndeclaredVersion)
        ? [...withoutMajority.filter(isVersion), ...outvotedButDeclared]
        : [];
      return [
        {
          node,
          differences: differencesOfNode,
          alsoExplains: isCertainlyWrong ? withoutMajority.filter(didNotPass) : otherVersionFailures,
        },
      ];
    });
    const driftClaims = drifts.map((drift) => claimForDrift(view, drift, drifts));
    return [
      ...gapClaims,
      ...driftClaims,
      ...(withoutMajority.length > 0 ? [noMajorityClaim(view, withoutMajority)] : []),
      ...notAsDeclaredClaims(view),
    ];
  },
};

const runsUndeclaredVersion = (judged: JudgedCase): boolean => isVersion(judged) && failedWith(judged, 'not-as-declared');

/** Returns the version comparisons that failed although their node runs the declared release. The majority is wrong in that case. */
function outvotedDeclaredVersions(view: RunView, failures: readonly JudgedCase[]): readonly JudgedCase[] {
  if (!failures.some(runsUndeclaredVersion)) return [];
  const nodesOnDeclaredRelease = casesOfCheck(view, 'same-version')
    .filter(isPassedCase)
    .map((judged) => judged.test.node);
  return failures.filter(
    (judged) => isVersion(judged) && failedWith(judged, 'differs') && nodesOnDeclaredRelease.includes(judged.test.node),
  );
}

const passesOnAnotherNode = (view: RunView, judged: JudgedCase): boolean =>
  comparisons(view).some((other) => other.test.part === judged.test.part && other.test.check === judged.test.check && isPassedCase(other));
