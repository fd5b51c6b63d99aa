import { saysDisabled, whyDisabled } from '../../checks/scenarios/disabled-providers.js';
import { failed, failedWith, passed, plural, sameChatOnEachNode, text } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { probeChat } from '../describe/follow-up.js';
import { inTheirWords } from '../describe/in-their-words.js';
import { controlsOf, type ProviderStatus, providerStatuses } from '../facts/controls.js';
import { callsTo } from '../facts/provider-calls.js';
import { casesExplainedByProvider } from '../facts/provider-effects.js';
import { routesNaming, routesSurviveWithout } from '../facts/rotations.js';
import { makeClaim } from '../make-claim.js';
import type { Claim, Rule } from '../rule.js';

function claimFor(view: RunView, { provider, cooling }: ProviderStatus, broken: ReadonlySet<string>): readonly Claim[] {
  const refusals = callsTo(view, provider).filter(({ reading }) => saysDisabled(reading.meaning));
  const [first] = refusals;
  if (first === undefined) return [];
  const { by, facts } = whyDisabled(view.ctx, first.request, first.reading.meaning, view.seen);
  const routes = routesNaming(view, provider);
  // The provider is disabled on every node. So if a rotation completes on one node, another member caused its skip on a different node.
  const cells = casesExplainedByProvider(view, provider).filter(
    (cell) => !(text(cell, 'because') === 'would-trip-cooldown' && sameChatOnEachNode(view, cell).some(passed)),
  );
  return [
    makeClaim('provider-unavailable', {
      finding: { id: 'provider-unavailable', variant: by },
      isHarmless: routesSurviveWithout(view, provider, broken),
      suspects: [{ factor: 'provider', level: provider }],
      facts: [
        `${plural(cooling.length, 'node')} refused ${provider} without calling it: ${inTheirWords(refusals)}`,
        ...facts,
        ...(routes.length > 0 ? [`declared routes that call it directly: ${routes.join(', ')}`] : []),
      ],
      next: probeChat(view, first.request),
      explains: cells.filter((cell) => !failed(cell) || failedWith(cell, 'all-providers-failed')),
    }),
  ];
}

/** Proposes a finding for a provider that every node refuses to call, although no request of this run put it into cooldown. */
export const providerUnavailable: Rule = {
  id: 'provider-unavailable',
  propose(view) {
    const idle = providerStatuses(controlsOf(view)).filter(({ working }) => working.length === 0);
    const broken = new Set(idle.map(({ provider }) => provider));
    return idle.filter(({ failing }) => failing.length === 0).flatMap((one) => claimFor(view, one, broken));
  },
};
