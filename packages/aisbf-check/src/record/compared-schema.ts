import { z } from 'zod';
import { COMPARED_TOPICS, type ComparedClusters } from '../model/configuration-snapshot.js';

const strings = z.array(z.string());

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
  declares: z.array(z.enum(['global', 'mysql'])),
  topics: itemsByTopic,
  names: itemsByTopic,
  database: z
    .looseObject({ schema: z.string(), host: z.string(), uuid: z.string().exactOptional(), startedAt: z.number().exactOptional() })
    .exactOptional(),
  redis: z.looseObject({ prefixes: strings, server: z.looseObject({ runId: z.string(), db: z.string() }).exactOptional() }).exactOptional(),
});

export const comparedShape = z.looseObject({
  candidate: snapshot,
  reference: snapshot,
  source: z.string(),
  sourceKind: z.enum(['cluster-file', 'record']),
  notes: strings,
}) satisfies z.ZodType<ComparedClusters>;
