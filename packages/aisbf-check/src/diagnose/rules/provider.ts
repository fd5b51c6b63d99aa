import { failed, failedWith, plural, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { errorsInTheirWords } from '../describe/in-their-words.js';
import { apartFromOverpriced, controlsOf, type Standing, standings, streamControlsOf } from '../facts/controls.js';
import { sickNodes } from '../facts/node-states.js';
import { overProvider } from '../facts/over-provider.js';
import { isOwnError } from '../facts/own-error.js';
import { nodeSuspect, providerSuspect } from '../facts/suspects.js';
import { makeClaim } from '../make-claim.js';
import type { Claim, Rule } from '../rule.js';
import { failingProviders, groupsByCause } from './provider-failures.js';

const codeList = (codes: readonly string[]): string => unique(codes).join(', ');

/** Where it is out of reach for a node as well, that node's test cases are not for its price. */
function overpricedClaim(view: RunView, claim: Claim): Claim {
  const overpriced = new Set(view.cells.filter((testCase) => failedWith(testCase, 'too-expensive')).map(({ id }) => id));
  return { ...claim, explains: claim.explains.filter((id) => overpriced.has(id)) };
}

/** Plain chats over it complete, its streams through no node. */
function streamClaim(view: RunView, one: Standing): Claim {
  return makeClaim('provider', {
    finding: { id: 'provider-malformed-responses', variant: 'streams' },
    suspects: [providerSuspect(one.provider)],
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
    suspects: [nodeSuspect(node), providerSuspect(one.provider)],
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
      ...groupsByCause(view, down, all).map((group) => failingProviders(view, group, broken)),
      ...standings(overpriced).map((one) => overpricedClaim(view, failingProviders(view, [one], broken))),
      ...pairs.flatMap((one) =>
        one.failing.filter((node) => !isOwnError(view, node, one.provider)).map((node) => pairClaim(view, one, node)),
      ),
    ];
  },
};
