import {
  casesOf,
  didNotPass,
  directCasesOn,
  directChatsOn,
  failed,
  failedWith,
  groupedBy,
  isOfCheck,
  isUser,
  nodesOf,
  passed,
  sameChatOnEachNode,
  text,
  texts,
  unique,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { oncePer } from '../../model/once.js';
import { inFull } from '../describe/suspect-names.js';
import { configGaps } from '../facts/config-gaps.js';
import { isBlocked, readsFrom, responsesFallTo, throughBalancer } from '../facts/consequences.js';
import { openNodes } from '../facts/node-states.js';
import { nodeSuspect } from '../facts/suspects.js';
import { makeClaim } from '../make-claim.js';
import type { Claim, Rule } from '../rule.js';
import { configGapClaim, differencesOf } from './config-gap-claim.js';

const items = oncePer((view: RunView): readonly JudgedCase[] => [
  ...casesOf(view, 'same-inventory'),
  ...casesOf(view, 'same-version'),
  ...casesOf(view, 'consistency'),
]);

const apart = (testCase: JudgedCase): boolean => failedWith(testCase, 'differs', 'differs-no-majority', 'empty');
const unlisted = (testCase: JudgedCase): boolean => failedWith(testCase, 'route-unknown', 'provider-unknown');

/** What a user has is a row of the database, not of these files. */
const ofUserRoute = (testCase: JudgedCase): boolean => text(testCase, 'kind')?.startsWith('user-') === true;

/** A node that lets anybody in knows no user, so what is theirs says nothing of its configuration. */
const usersLost = (view: RunView, testCase: JudgedCase): boolean =>
  isUser(view, testCase.cell.identity) && openNodes(view).has(testCase.cell.node ?? '');

/** Routes over the nodes' own files that this node alone does not know: the apps' own list says which side of a disagreement is wrong. */
const lacks = (view: RunView, node: string): readonly JudgedCase[] =>
  directChatsOn(view, node).filter(
    (testCase) =>
      unlisted(testCase) && !ofUserRoute(testCase) && !usersLost(view, testCase) && sameChatOnEachNode(view, testCase).some(passed),
  );

const partsOf = (cases: readonly JudgedCase[]): readonly string[] => unique(cases.flatMap((testCase) => testCase.cell.part ?? []));

const isVersion = (testCase: JudgedCase): boolean => testCase.cell.part === 'version';

/** Returns the test cases that fail or are skipped because the files of a node differ in these comparisons. */
function effectsOfDrift(view: RunView, node: string, differences: readonly JudgedCase[]): readonly JudgedCase[] {
  const lacksRoutes = lacks(view, node).length > 0;
  const providersDiffer = differences.some((testCase) => testCase.cell.part === 'providers');
  const cache = providersDiffer
    ? casesOf(view, 'shared-cache').filter(
        (testCase) => (testCase.cell.node === node && failed(testCase)) || text(testCase, 'because') === 'endpoint-differs',
      )
    : [];
  return [
    ...directCasesOn(view, node).filter(
      (testCase) =>
        unlisted(testCase) ||
        failedWith(testCase, 'empty') ||
        ((lacksRoutes || isOfCheck(testCase, 'shared-cache')) && isBlocked(testCase)),
    ),
    ...readsFrom(view, [node]),
    ...cache,
    ...throughBalancer(view, node, unlisted),
  ];
}

/** A node that differs from the rest: its failed comparisons, and those of other nodes that it accounts for. */
interface Drift {
  readonly node: string;
  readonly differences: readonly JudgedCase[];
  readonly alsoExplains: readonly JudgedCase[];
}

/** Nodes have the same key if they agree with each other in all that sets them apart. A comparison lists the nodes that share a value. */
function groupKeyOf({ node, differences }: Drift): string {
  const shared = differences.filter((testCase) => failedWith(testCase, 'differs'));
  const isComparable = shared.length > 0 && shared.length === differences.length;
  return JSON.stringify(
    isComparable ? shared.map((testCase) => [testCase.cell.check, testCase.cell.part, texts(testCase, 'nodes')]) : node,
  );
}

function aboutGroup(view: RunView, group: readonly Drift[]): Claim {
  const nodes = group.map(({ node }) => node);
  const red = group.flatMap(({ differences }) => differences);
  const missing = unique(nodes.flatMap((node) => lacks(view, node)).flatMap(({ cell }) => cell.route ?? []));
  const isOne = nodes.length === 1;
  return makeClaim('inventory', {
    finding: { id: red.some(isVersion) ? 'node-other-version' : 'node-config-differs', variant: undefined },
    suspects: nodes.map(nodeSuspect),
    facts: [
      `${inFull(nodes)} ${isOne ? 'differs' : 'agree with each other, and differ from the rest'} in: ${partsOf(red).join(', ') || 'the routes it knows'}`,
      ...(missing.length > 0 ? [`${isOne ? 'it alone does' : 'they alone do'} not know: ${missing.join(', ')}`] : []),
    ],
    explains: [
      ...group.flatMap(({ node, differences, alsoExplains }) => [
        ...differences,
        ...alsoExplains,
        ...effectsOfDrift(view, node, differences),
      ]),
      ...responsesFallTo(view, nodes),
    ],
  });
}

/** One claim for each set of nodes that lack what declared routes need. A node with another version has its own finding, which says more. */
function aboutGaps(view: RunView, red: readonly JudgedCase[]): readonly Claim[] {
  const versions = red.filter(isVersion);
  const differences = red.filter((testCase) => !isVersion(testCase) && (apart(testCase) || hasPeer(view, testCase)));
  const gaps = configGaps(view).filter(({ lacking }) => !versions.some(({ cell }) => lacking.includes(cell.node ?? '')));
  return gaps.map((gap) => {
    const ofGap = differencesOf(gap, differences);
    const otherRoutes = gaps.flatMap(({ routes }) => routes).filter((route) => !gap.routes.includes(route));
    const effects = [...gap.lacking.flatMap((node) => effectsOfDrift(view, node, ofGap)), ...responsesFallTo(view, gap.lacking)];
    return configGapClaim(
      view,
      gap,
      ofGap,
      effects.filter(({ cell }) => !otherRoutes.includes(cell.route ?? '')),
    );
  });
}

function nobodysMajority(view: RunView, red: readonly JudgedCase[]): Claim {
  const nodes = nodesOf(view).filter((node) => red.some((testCase) => testCase.cell.node === node));
  const version = red.some(isVersion);
  return makeClaim('inventory', {
    finding: { id: version ? 'node-other-version' : 'node-config-differs', variant: 'no-majority' },
    suspects: nodes.map(nodeSuspect),
    facts: [`they differ in: ${partsOf(red).join(', ')}; no value has a majority`],
    explains: red,
    attribution: 'ambiguous',
    rivals: nodes.map((node) => [nodeSuspect(node)]),
  });
}

function notAsDeclared(view: RunView): readonly Claim[] {
  const red = items(view).filter((testCase) => failedWith(testCase, 'not-as-declared', 'empty'));
  const named = unique(red.map((testCase) => `${testCase.cell.check} ${testCase.cell.part}`));
  return named.flatMap((name) => {
    const same = (testCase: JudgedCase): boolean => `${testCase.cell.check} ${testCase.cell.part}` === name;
    const own = red.filter(same);
    const part = own[0]?.cell.part ?? '';
    const others = items(view).some((testCase) => same(testCase) && passed(testCase));
    if (others || own.length < 2) return [];
    return [
      makeClaim('inventory', {
        finding: { id: 'not-as-declared', values: { item: part } },
        suspects: [{ factor: 'everything', level: '*' }],
        facts: [`${part} is not as declared on ${own.length} nodes; they may still agree with each other`],
        explains: own,
        attribution: 'everything',
      }),
    ];
  });
}

/** Nodes whose listings or version differ from the others', and those that lack what a declared route needs. */
export const inventory: Rule = {
  id: 'inventory',
  propose(view) {
    const differing = items(view).filter((testCase) => apart(testCase) || failedWith(testCase, 'not-as-declared'));
    const gaps = aboutGaps(view, differing);
    const ofGaps = new Set(gaps.flatMap(({ explains }) => explains));
    const red = differing.filter(({ id }) => !ofGaps.has(id));
    const open = red.filter((testCase) => failedWith(testCase, 'differs-no-majority'));
    const declaredSo = asDeclared(view, red);
    const anchored = nodesOf(view).filter((node) => lacks(view, node).some(({ id }) => !ofGaps.has(id)));
    const drifts = nodesOf(view).flatMap((node): readonly Drift[] => {
      const own = red.filter(
        (testCase) => testCase.cell.node === node && !open.includes(testCase) && !declaredSo.includes(testCase) && hasPeer(view, testCase),
      );
      const settled = anchored.includes(node) && anchored.length < nodesOf(view).length;
      if (own.length === 0 && !settled) return [];
      // The declared release says which side of a disagreement about it is wrong.
      const named = own.some(otherThanDeclared) ? [...open.filter(isVersion), ...declaredSo] : [];
      return [{ node, differences: own, alsoExplains: settled ? open.filter(didNotPass) : named }];
    });
    const groups = [...groupedBy(drifts, groupKeyOf).values()].map((group) => aboutGroup(view, group));
    return [...gaps, ...groups, ...(open.length > 0 ? [nobodysMajority(view, open)] : []), ...notAsDeclared(view)];
  },
};

const otherThanDeclared = (testCase: JudgedCase): boolean => isVersion(testCase) && failedWith(testCase, 'not-as-declared');

/** Versions that most nodes do not have and that the cluster file declares: the others are wrong, be they more. */
function asDeclared(view: RunView, red: readonly JudgedCase[]): readonly JudgedCase[] {
  if (!red.some(otherThanDeclared)) return [];
  const right = casesOf(view, 'same-version')
    .filter(passed)
    .map((testCase) => testCase.cell.node);
  return red.filter((testCase) => isVersion(testCase) && failedWith(testCase, 'differs') && right.includes(testCase.cell.node));
}

/** Another node has it right. */
const hasPeer = (view: RunView, testCase: JudgedCase): boolean =>
  items(view).some((other) => other.cell.part === testCase.cell.part && other.cell.check === testCase.cell.check && passed(other));
