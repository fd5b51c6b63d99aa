import type { Cluster } from 'aisbf-check';
import type { LabConfig, LabOptions, NodeKindName } from '../../api/lab-options.js';
import { upstreamNames } from '../../components/providers/upstream-hosts.js';
import { withConfig } from '../aisbf-config/with-config.js';
import { labShapeFromClusterFile } from './declared-shape.js';
import { expectedResponses } from './expected-responses.js';

export interface PlannedLab {
  readonly options: LabOptions;
  /** Sentences on where the lab differs from the cluster file. */
  readonly notes: readonly string[];
}

/** Plans a lab with the nodes and identities of a user's cluster. Without `config`, its routes are made up so that the specs can pass. */
export function planLabFor(cluster: Cluster, config?: LabConfig, nodeKind?: NodeKindName): PlannedLab {
  const { undeclared, upstreamHeader, departures = [], ...shape } = labShapeFromClusterFile(cluster);
  const stores = (['mysql', 'redis'] as const).filter((store) => !undeclared.includes(store));
  const spec = config === undefined ? shape.spec : withConfig(shape.spec, config, { nodeKind, stores });
  // A spec may name a provider that the files lack. That fails the spec, not the start of the lab.
  const script = expectedResponses(cluster).filter(
    ({ when }) => when?.provider === undefined || upstreamNames(spec).includes(when.provider),
  );
  return { options: { shape: { spec, undeclared }, upstreamHeader, script }, notes: departures };
}
