import { z } from 'zod';
import { COMPARED_TOPICS, type ComparedClusters } from '../model/configuration-snapshot.js';

const texts = z.array(z.string());

const readings = z.partialRecord(
  z.enum(COMPARED_TOPICS),
  z.looseObject({
    sources: texts,
    items: z.array(z.looseObject({ name: z.string(), values: z.record(z.string(), z.string()), sources: texts })),
  }),
);

const snapshot = z.looseObject({
  cluster: z.string(),
  environment: z.string(),
  at: z.string(),
  nodes: texts,
  declares: z.array(z.enum(['global', 'mysql'])),
  topics: readings,
  names: readings,
  database: z
    .looseObject({ schema: z.string(), host: z.string(), uuid: z.string().exactOptional(), startedAt: z.number().exactOptional() })
    .exactOptional(),
  redis: z.looseObject({ prefixes: texts, server: z.looseObject({ runId: z.string(), db: z.string() }).exactOptional() }).exactOptional(),
});

/** Validates the configuration snapshots of two clusters, which `gate --against` stores in the first line of a run record. */
export const comparedShape = z.looseObject({
  candidate: snapshot,
  reference: snapshot,
  source: z.string(),
  sourceKind: z.enum(['cluster-file', 'record']),
  notes: texts,
}) satisfies z.ZodType<ComparedClusters>;
