import type { RunView } from '../../judge/run-view.js';
import type { Finding } from '../../model/finding.js';
import { countedFailuresOf } from '../facts/cooldown-risk.js';
import { ownCooldownsOf } from '../facts/own-cooldowns.js';
import { cooldownNoteOf } from '../phrases/safe-commands.js';

/**
 * Adds the cooldowns that this run has started, and the warning against another run, to the first check, which every format shows.
 * @param all the findings of the run, led by the one that short reports show alone. That one gets the warning whatever it suspects.
 */
export function withCooldownWarning(view: RunView, finding: Finding, all: readonly Finding[]): Finding {
  const providers = [...countedFailuresOf(view), ...ownCooldownsOf(view)].map(({ provider }) => provider);
  const suspectsProvider = finding.culprits.some(({ factor, level }) => factor === 'provider' && providers.includes(level));
  const warning = finding === all[0] || suspectsProvider ? cooldownNoteOf(view, all) : undefined;
  return warning === undefined ? finding : { ...finding, firstCheck: `${finding.firstCheck} ${warning}` };
}
