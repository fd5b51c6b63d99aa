import { casesOf, directChats, failedWith, plural, text, texts, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { isBlocked } from '../facts/consequences.js';
import { controlsOf } from '../facts/controls.js';
import { nodeSuspect } from '../facts/suspects.js';
import { makeClaim } from '../make-claim.js';
import type { Claim, Rule } from '../rule.js';

const names = (all: readonly string[]): string => all.join(', ');
const membersOf = (testCase: JudgedCase): readonly string[] => texts(testCase, 'failedProviders');

/** Returns the chats over rotations whose response names the failed members, if none of those members was probed directly. */
function exhaustedRotations(view: RunView): readonly JudgedCase[] {
  const probed = new Set(controlsOf(view).map(({ provider }) => provider));
  return directChats(view).filter(
    (testCase) =>
      failedWith(testCase, 'all-providers-failed') &&
      membersOf(testCase).length > 0 &&
      !membersOf(testCase).some((member) => probed.has(member)),
  );
}

/** Returns the members that every response names as failed. If there are none, it returns all members that any response names. */
function suspectsOf(cases: readonly JudgedCase[]): readonly string[] {
  const all = unique(cases.flatMap(membersOf));
  const common = all.filter((member) => cases.every((testCase) => membersOf(testCase).includes(member)));
  return common.length > 0 ? common : all;
}

function claimFor(view: RunView, cases: readonly JudgedCase[]): Claim {
  const suspects = suspectsOf(cases);
  const routes = unique(cases.flatMap(({ cell }) => cell.route ?? []));
  const nodes = unique(cases.flatMap(({ cell }) => cell.node ?? []));
  const [node = ''] = nodes;
  // One failure starts a cooldown on all nodes, so a cooldown is only an effect and no evidence.
  const cooling = directChats(view).filter((testCase) => {
    const skipped = texts(testCase, 'skippedProviders');
    return failedWith(testCase, 'all-providers-failed') && skipped.length > 0 && skipped.every((member) => suspects.includes(member));
  });
  const stopped = unique([...cases, ...cooling].flatMap(({ cell }) => cell.route ?? []));
  const skippedChats = casesOf(view, 'route-matrix').filter(
    (testCase) => stopped.includes(testCase.cell.route ?? '') && isBlocked(testCase),
  );
  return makeClaim('rotation-members', {
    finding:
      nodes.length > 1
        ? { id: 'provider-down', variant: 'named-by-rotations', values: { count: nodes.length, node } }
        : { id: 'provider-down', variant: 'named-by-one-node', values: { node } },
    suspects: suspects.map((level): Suspect => ({ factor: 'provider', level })),
    facts: [
      `the responses of ${names(nodes)} to ${names(routes)} name ${names(suspects)} as failed, and no member that completed`,
      ...(cooling.length > 0 ? [`${names(unique(cooling.flatMap(({ cell }) => cell.node ?? [])))}: in cooldown`] : []),
      ...(skippedChats.length > 0
        ? [`${plural(skippedChats.length, 'further chat')} over ${names(stopped)} skipped, to protect the providers`]
        : []),
      ...unique(cases.flatMap((testCase) => text(testCase, 'lastError') ?? [])).map(
        (words) => `last error that the node reported: ${words}`,
      ),
    ],
    explains: [...cases, ...cooling, ...skippedChats],
    ...(nodes.length > 1 ? {} : { attribution: 'aliased' as const, rivals: [nodes.map(nodeSuspect)] }),
  });
}

/** Proposes a finding for providers that only a rotation's error response names. They are not declared, so none was probed directly. */
export const rotationMembers: Rule = {
  id: 'rotation-members',
  propose(view) {
    const cases = exhaustedRotations(view);
    const workingProviders = new Set(
      view.cells.flatMap((testCase) => (testCase.verdict.status === 'pass' ? (text(testCase, 'servedProvider') ?? []) : [])),
    );
    return cases.length === 0 || suspectsOf(cases).some((provider) => workingProviders.has(provider)) ? [] : [claimFor(view, cases)];
  },
};
