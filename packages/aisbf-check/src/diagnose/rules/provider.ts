import { failed, failedWith, plural, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { errorsInTheirWords } from '../describe/in-their-words.js';
import { controlsOf, type ProviderStatus, providerStatuses, separateOverpriced, streamControlsOf } from '../facts/controls.js';
import { brokenNodes } from '../facts/node-states.js';
import { isOwnError } from '../facts/own-error.js';
import { casesExplainedByProvider } from '../facts/provider-effects.js';
import { nodeSuspect, providerSuspect } from '../facts/suspects.js';
import { makeClaim } from '../make-claim.js';
import type { Claim, Rule } from '../rule.js';
import { failingProviders, groupsByCause } from './provider-failures.js';

const codeList = (codes: readonly string[]): string => unique(codes).join(', ');

/** Limits the claim to the test cases that exceeded a cost limit. If a node also cannot reach the provider, the price does not explain that. */
function overpricedClaim(view: RunView, claim: Claim): Claim {
  const overpriced = new Set(view.cells.filter((testCase) => failedWith(testCase, 'too-expensive')).map(({ id }) => id));
  return { ...claim, explains: claim.explains.filter((id) => overpriced.has(id)) };
}

/** Builds the claim for a provider whose plain chats complete, but whose streams fail through every probed node. */
function streamClaim(view: RunView, standing: ProviderStatus): Claim {
  return makeClaim('provider', {
    finding: { id: 'provider-malformed-responses', variant: 'streams' },
    suspects: [providerSuspect(standing.provider)],
    facts: [
      `streams of ${standing.provider} fail through ${plural(standing.failing.length, 'node')} and complete through none (${codeList(standing.codes)}); its plain chats complete`,
    ],
    explains: casesExplainedByProvider(view, standing.provider),
  });
}

/** Builds the claim for a provider that fails through this node and completes through others. */
function linkClaim(view: RunView, standing: ProviderStatus, node: string): Claim {
  return makeClaim('provider', {
    finding: {
      id: 'node-cannot-reach-provider',
      variant: standing.codes.every((code) => code === 'too-slow') ? 'slow' : undefined,
      values: { node, provider: standing.provider },
    },
    suspects: [nodeSuspect(node), providerSuspect(standing.provider)],
    facts: [
      `${standing.provider} fails through ${node} (${codeList(standing.codes)}) and completes through ${standing.working.join(', ')}`,
      ...errorsInTheirWords(view, casesExplainedByProvider(view, standing.provider, node).filter(failed)),
    ],
    explains: casesExplainedByProvider(view, standing.provider, node),
  });
}

/** Proposes findings for providers that fail through every node, or through some nodes only. A cooldown alone blames no component. */
export const provider: Rule = {
  id: 'provider',
  propose(view) {
    const sick = brokenNodes(view);
    const { overpriced, reachability } = separateOverpriced(controlsOf(view).filter(({ node }) => !sick.has(node)));
    const all = providerStatuses(reachability);
    const down = all.filter((one) => one.failing.length > 0 && one.working.length === 0);
    const broken = new Set(all.filter(({ working }) => working.length === 0).map((one) => one.provider));
    const partlyFailing = all.filter((one) => one.failing.length > 0 && one.working.length > 0);
    const streams = providerStatuses(streamControlsOf(view).filter((control) => !broken.has(control.provider)));
    return [
      ...streams.filter((one) => one.failing.length > 0 && one.working.length === 0).map((one) => streamClaim(view, one)),
      ...groupsByCause(view, down, all).map((group) => failingProviders(view, group, broken)),
      ...providerStatuses(overpriced).map((one) => overpricedClaim(view, failingProviders(view, [one], broken))),
      ...partlyFailing.flatMap((one) =>
        one.failing.filter((node) => !isOwnError(view, node, one.provider)).map((node) => linkClaim(view, one, node)),
      ),
    ];
  },
};
