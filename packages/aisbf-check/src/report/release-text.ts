import { uniq } from 'es-toolkit';
import { isOlderVersion } from '../contracts/supported-releases.js';
import { reportedReleaseOf } from '../diagnose/facts/node-releases.js';
import { joinAllNames } from '../diagnose/phrases/suspect-names.js';
import { shownReleaseOn } from '../engine/node-release.js';
import { probedNodes } from '../engine/nodes.js';
import type { RunView } from '../judge/run-view.js';

const shownReleases = (view: RunView): readonly string[] =>
  probedNodes(view.ctx.cluster).flatMap(({ id }) => reportedReleaseOf(view, id) ?? shownReleaseOn(view.ctx, view.responses, id) ?? []);

/** Names the releases that the nodes showed, oldest first. The release of the contract would not do, because the run may only assume it. */
export function releaseText(view: RunView): string {
  const shown = uniq((view.vantages ?? [view]).flatMap(shownReleases)).toSorted((a, b) => (isOlderVersion(a, b) ? -1 : 1));
  if (shown.length > 0) return `AISBF ${joinAllNames(shown)}`;
  // The playbook describes a design, which no release implements.
  if (view.ctx.contract.id === 'playbook') return 'contract playbook';
  const { release } = view.ctx.cluster;
  return release === undefined ? 'AISBF release unknown' : `AISBF ${release} as declared`;
}
