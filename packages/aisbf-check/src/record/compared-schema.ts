import { z } from 'zod';
import { COMPARED_TOPICS, type ComparedClusters } from '../model/configuration-snapshot.js';

// The command `gate --against` compares the configuration of a candidate cluster with the configuration of a reference cluster.

const strings = z.array(z.string());

/** The configuration items that were read for each topic, such as providers or rotations. `sources` says where they were read. */
const itemsByTopic = z.partialRecord(
  z.enum(COMPARED_TOPICS),
  z.looseObject({
    sources: strings,
    items: z.array(z.looseObject({ name: z.string(), values: z.record(z.string(), z.string()), sources: strings })),
  }),
);

const snapshot = z.looseObject({
  cluster: z.string(),
  environment: z.string(),
  at: z.string(),
  nodes: strings,
  // Whether the cluster file declares a global token and a MySQL connection.
  declares: z.array(z.enum(['global', 'mysql'])),
  topics: itemsByTopic,
  // Only the names of the items, which can be read without a token.
  names: itemsByTopic,
  database: z
    .looseObject({ schema: z.string(), host: z.string(), uuid: z.string().exactOptional(), startedAt: z.number().exactOptional() })
    .exactOptional(),
  redis: z.looseObject({ prefixes: strings, server: z.looseObject({ runId: z.string(), db: z.string() }).exactOptional() }).exactOptional(),
});

/** Validates the configuration snapshots of two clusters, which `gate --against` stores in the first line of a run record. */
export const comparedShape = z.looseObject({
  candidate: snapshot,
  reference: snapshot,
  source: z.string(),
  sourceKind: z.enum(['cluster-file', 'record']),
  notes: strings,
}) satisfies z.ZodType<ComparedClusters>;
