import { versionSchema } from '../../contracts/schemas.js';
import { releaseOf } from '../../contracts/supported-releases.js';
import type { RunView } from '../../judge/run-view.js';
import { jsonFrom } from './node-listings.js';

export function reportedReleaseOf(view: RunView, node: string): string | undefined {
  const reported = versionSchema.safeParse(jsonFrom(view, node, view.ctx.contract.endpoints.version.path)).data?.version;
  return releaseOf(reported ?? '');
}

/** Returns the release that a node reports, or else that of the contract. They differ during a rolling upgrade. */
export const releaseOfNode = (view: RunView, node: string): string => reportedReleaseOf(view, node) ?? view.ctx.contract.release;
