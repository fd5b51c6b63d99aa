import { z } from 'zod';

// A "cause" groups the findings that are the same in several clusters.

const count = z.int().min(0);
const affectedShare = z.looseObject({ affected: count, of: count });
const severity = z.enum(['critical', 'error', 'warning']);

const cluster = z.looseObject({
  cluster: z.string().describe('Its name.'),
  labels: z.record(z.string(), z.string()).describe('The labels of the fleet file, plus environment and release.'),
  verdict: z
    .enum(['pass', 'warn', 'fail', 'unknown', 'not-run'])
    .describe('As in aisbf-check diagnose, or not-run if it could not be run.'),
  reason: z.string().nullable().describe('Why it was not run, or is inconclusive.'),
  causes: z.array(count).describe('Indexes of its causes in `causes`.'),
  at: z.string().nullable().describe('When its run began.'),
  record: z.string().nullable().describe('Path of its run record.'),
});

const correlation = z.looseObject({
  labels: z.array(z.string()).describe('Such as `region eu`. If there are several, a cluster must have all.'),
  alternatives: z.array(z.array(z.string())).describe('Labels that the same clusters have.'),
  inside: affectedShare.describe('Clusters with these labels.'),
  outside: affectedShare.describe('All others.'),
});

const cause = z.looseObject({
  key: z.string().describe('Equal for the same cause in every run.'),
  finding: z.string().describe('Id of the finding: aisbf-check explain ID.'),
  title: z.string(),
  severity,
  layer: z.string().nullable(),
  fix: z.string().nullable(),
  clusters: z.array(z.looseObject({ cluster: z.string(), nodes: z.array(z.string()), isWaived: z.boolean() })),
  evaluated: count.describe('Clusters in which the checks that find it came to a result.'),
  correlations: z.array(correlation).describe('Labels that the cause correlates with.'),
  firstCheck: z.string().describe('For the first of the clusters.'),
  next: z.string().describe('The next command, for the first of the clusters.'),
});

/** The schema is loose, because later versions may add fields, but never change one. */
export const fleetDocumentSchema = z
  .looseObject({
    version: z.literal(1),
    fleet: z.string(),
    verdict: z.enum(['pass', 'warn', 'fail', 'unknown']),
    exitCode: z
      .union([z.literal(0), z.literal(1), z.literal(2)])
      .describe('1: a cluster fails; else 2: one is inconclusive or was not run.'),
    clusters: z.array(cluster).describe('The worst first.'),
    causes: z.array(cause).describe('Sorted by severity, then by the number of affected clusters.'),
  })
  .describe('The outcome of one run over many clusters.');

type DeepReadonly<T> = T extends readonly (infer U)[]
  ? readonly DeepReadonly<U>[]
  : T extends object
    ? { readonly [K in keyof T]: DeepReadonly<T[K]> }
    : T;

export type FleetDocument = DeepReadonly<z.infer<typeof fleetDocumentSchema>>;
export type ClusterRow = FleetDocument['clusters'][number];
export type FleetCause = FleetDocument['causes'][number];
/** A set of labels, such as `region eu`, that separates the clusters with a cause from those without it. */
export type Correlation = FleetCause['correlations'][number];
