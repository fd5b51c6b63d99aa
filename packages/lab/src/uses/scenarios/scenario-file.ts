import { scriptSchema } from 'fake-aisbf/upstreams';
import { z } from 'zod';
import { readDataFile } from '../../team-files/cluster-file/read-data-file.js';
import { MAX_NODES } from '../../topology/lab-spec.js';

const oneOrMore = z.union([z.string().transform((name) => [name]), z.array(z.string()).min(1)]);

/** A finding that the diagnosis must report. Omitted fields are not compared. */
const findingSchema = z.strictObject({
  id: z.string().optional(),
  symptom: z.string().optional(),
  /** The faulty part of the system, such as `database`. */
  layer: z.string().optional(),
  /** The kind of repair. */
  fix: z.string().optional(),
  /** Each suspect is a kind and a name, such as `node aisbf-2`. */
  suspects: z.array(z.string()),
});

/** A scenario is a regression test in a file. It has a cluster, specs, a fault, and the failures and findings that the fault must cause. */
const scenarioSchema = z.strictObject({
  name: z.string(),
  /** The size of the default lab, or the path of a cluster file. */
  cluster: z.union([z.string(), z.strictObject({ nodes: z.int().min(1).max(MAX_NODES) })]).default({ nodes: 3 }),
  /** Folders with AISBF's files, as for `lab --config`. */
  config: oneOrMore.optional(),
  /** Rules for what the fake providers return. */
  script: scriptSchema.default([]),
  /** aisbf-check itself parses and validates the specs. */
  specs: z.array(z.unknown()).default([]),
  /** Each fault has the form `ID[:TARGET]`. Several faults are tried one at a time. */
  fault: oneOrMore,
  /** Chats that are sent to the staging environment before each run. */
  stagingChats: z.array(z.looseObject({ model: z.string(), messages: z.array(z.json()) })).default([]),
  /** The minimum time for which each run watches the nodes. */
  observeMs: z.int().min(0).default(0),
  /** The specs that must fail with the fault, and where. */
  fails: z.array(
    z.strictObject({
      spec: z.string(),
      /** The targets on which the spec must fail: node ids, `balancer`, or `cluster` for a spec that only queries MySQL or Redis. */
      on: oneOrMore,
      /** A text that the failure's message must contain. */
      because: z.string().default(''),
    }),
  ),
  finding: z.union([findingSchema.transform((finding) => [finding]), z.array(findingSchema)]),
  exitCode: z.int().default(1),
});

export type Scenario = z.infer<typeof scenarioSchema> & { readonly path: string };

/**
 * Reads and validates a scenario file.
 * @throws if the file is invalid. The message lists every mistake with its line and column.
 */
export async function readScenario(path: string): Promise<Scenario> {
  return { ...(await readDataFile(path, 'scenario', scenarioSchema)), path };
}
