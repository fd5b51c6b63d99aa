import { failed, failedWith, nodesOf, plural, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { errorsInTheirWords, inTheirWords } from '../describe/in-their-words.js';
import type { NamedFinding } from '../describe/named-finding.js';
import { apartFromOverpriced, controlsOf, type Standing, standings, streamControlsOf } from '../facts/controls.js';
import { sickNodes } from '../facts/node-states.js';
import { overProvider } from '../facts/over-provider.js';
import { isOwnError } from '../facts/own-error.js';
import { causeIn, failedCallsTo, modelsOf } from '../facts/provider-calls.js';
import { isCovered, routesGoOn, routesNaming } from '../facts/rotations.js';
import { nodeSuspect } from '../facts/suspects.js';
import { makeClaim } from '../make-claim.js';
import { routesOver } from '../policy/declared-routes.js';
import type { Claim, Rule } from '../rule.js';

/** What a provider does wrong, by the codes that its failures have. */
const ways = [
  { id: 'provider-rate-limits', codes: ['rate-limited'] },
  { id: 'provider-malformed-responses', codes: ['garbage', 'unexpected-content'] },
  { id: 'provider-slow', codes: ['too-slow', 'no-answer'] },
  { id: 'provider-too-expensive', codes: ['too-expensive'] },
] as const satisfies readonly { readonly id: string; readonly codes: readonly string[] }[];

function findingOf(codes: readonly string[]): (typeof ways)[number]['id'] | 'provider-down' {
  const way = ways.find((one) => codes.length > 0 && codes.every((code) => one.codes.some((own) => own === code)));
  return way?.id ?? 'provider-down';
}

const suspect = (level: string): Suspect => ({ factor: 'provider', level });

const codeList = (codes: readonly string[]): string => unique(codes).join(', ');

function nameOf(id: ReturnType<typeof findingOf>, covered: boolean, isSpared: boolean, routes: readonly string[]): NamedFinding {
  if (id !== 'provider-down' || !(covered || isSpared)) return { id, variant: undefined };
  return { id: 'provider-down-covered', variant: routes.length > 0 ? 'called-directly' : undefined };
}

function providerClaim(view: RunView, one: Standing, broken: ReadonlySet<string>): Claim {
  const id = findingOf(one.codes);
  const covered = id === 'provider-down' && isCovered(view, one.provider, broken);
  const routes = routesNaming(view, one.provider);
  const failures = failedCallsTo(view, one.provider);
  const cause = causeIn(failures);
  // A node counts an empty completion as a success, so no rotation moves on to another member.
  const isEmpty = failures.length > 0 && failures.every(({ reading }) => reading.meaning.isEmpty === true);
  const isSpared = !isEmpty && routesGoOn(view, one.provider, broken);
  const unnamed: NamedFinding = isEmpty ? { id: 'provider-malformed-responses', variant: 'empty' } : nameOf(id, covered, isSpared, routes);
  const dependent = routesOver(view, [one.provider]).filter((route) => !routes.includes(route));
  const errorsOfCases = errorsInTheirWords(view, overProvider(view, one.provider).filter(failed));
  const errors = errorsOfCases.length > 0 || failures.length === 0 ? errorsOfCases : [`responses: ${inTheirWords(failures)}`];
  const nodes = nodesOf(view);
  const single = one.failing.length === 1 && (one.cooling.length > 0 || nodes.length === 1);
  return makeClaim('provider', {
    finding: cause === undefined ? unnamed : { id: 'provider-rejects-calls', variant: cause === 'quota' ? undefined : cause },
    isHarmless: isSpared,
    suspects: [suspect(one.provider)],
    facts: [
      id === 'provider-too-expensive'
        ? `probed directly, ${one.provider} exceeds the cost limit through ${plural(one.failing.length, 'node')}, and stays below it through none`
        : `probed directly, ${one.provider} fails through ${plural(one.failing.length, 'node')} and completes through none (${codeList(one.codes)})`,
      ...(isEmpty ? [`${plural(failures.length, 'response')} had status 200 and no text, no tool call and no reason for that`] : errors),
      ...(cause === 'model' ? [`requested: ${modelsOf(failures).join(', ')}`] : []),
      ...(one.cooling.length > 0 ? [`${one.cooling.join(', ')}: in cooldown`] : []),
      ...(covered ? ['every rotation over it has another member that works'] : []),
      ...(routes.length > 0 ? [`declared routes that call it directly: ${routes.join(', ')}`] : []),
      ...(dependent.length > 0 ? [`declared routes that may reach it: ${dependent.join(', ')}`] : []),
    ],
    explains: overProvider(view, one.provider),
    ...(single ? { attribution: 'aliased' as const, rivals: one.failing.map((node) => [nodeSuspect(node), suspect(one.provider)]) } : {}),
  });
}

/** Where it is out of reach for a node as well, that node's test cases are not for its price. */
function overpricedClaim(view: RunView, claim: Claim): Claim {
  const overpriced = new Set(view.cells.filter((testCase) => failedWith(testCase, 'too-expensive')).map(({ id }) => id));
  return { ...claim, explains: claim.explains.filter((id) => overpriced.has(id)) };
}

/** Plain chats over it complete, its streams through no node. */
function streamClaim(view: RunView, one: Standing): Claim {
  return makeClaim('provider', {
    finding: { id: 'provider-malformed-responses', variant: 'streams' },
    suspects: [suspect(one.provider)],
    facts: [
      `streams of ${one.provider} fail through ${plural(one.failing.length, 'node')} and complete through none (${codeList(one.codes)}); its plain chats complete`,
    ],
    explains: overProvider(view, one.provider),
  });
}

function pairClaim(view: RunView, one: Standing, node: string): Claim {
  return makeClaim('provider', {
    finding: {
      id: 'node-cannot-reach-provider',
      variant: one.codes.every((code) => code === 'too-slow') ? 'slow' : undefined,
      values: { node, provider: one.provider },
    },
    suspects: [nodeSuspect(node), suspect(one.provider)],
    facts: [
      `${one.provider} fails through ${node} (${codeList(one.codes)}) and completes through ${one.working.join(', ')}`,
      ...errorsInTheirWords(view, overProvider(view, one.provider, node).filter(failed)),
    ],
    explains: overProvider(view, one.provider, node),
  });
}

/** Providers that fail whichever node asks, and those that one node alone does not reach. A cooldown by itself blames nobody. */
export const provider: Rule = {
  id: 'provider',
  propose(view) {
    const sick = sickNodes(view);
    const { dear: overpriced, reaching } = apartFromOverpriced(controlsOf(view).filter(({ node }) => !sick.has(node)));
    const all = standings(reaching);
    const down = all.filter((one) => one.failing.length > 0 && one.working.length === 0);
    const broken = new Set(all.filter(({ working }) => working.length === 0).map((one) => one.provider));
    const pairs = all.filter((one) => one.failing.length > 0 && one.working.length > 0);
    const streams = standings(streamControlsOf(view).filter((control) => !broken.has(control.provider)));
    return [
      ...streams.filter((one) => one.failing.length > 0 && one.working.length === 0).map((one) => streamClaim(view, one)),
      ...down.map((one) => providerClaim(view, one, broken)),
      ...standings(overpriced).map((one) => overpricedClaim(view, providerClaim(view, one, broken))),
      ...pairs.flatMap((one) =>
        one.failing.filter((node) => !isOwnError(view, node, one.provider)).map((node) => pairClaim(view, one, node)),
      ),
    ];
  },
};
