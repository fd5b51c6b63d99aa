import { versionSchema } from '../../contracts/schemas.js';
import { releaseOf } from '../../contracts/supported-releases.js';
import type { RunView } from '../../judge/run-view.js';
import { jsonFrom } from './node-listings.js';

/** Returns the release that a node reports, or else that of the contract. They differ during a rolling upgrade. */
export function releaseOfNode(view: RunView, node: string): string {
  const { contract } = view.ctx;
  const reported = versionSchema.safeParse(jsonFrom(view, node, contract.endpoints.version.path)).data?.version;
  return releaseOf(reported ?? '') ?? contract.release;
}
