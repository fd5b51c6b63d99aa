import { z } from 'zod';
import { PATTERN_NAMES } from '../model/pattern-name.js';
import { comparisonSchema } from './comparison/comparison-schema.js';
import { differenceSchema } from './differences/difference-schema.js';
import type { Document } from './document.js';

// The schema of the JSON document that holds the result of a run. Its field names are public, and its descriptions are published.

const count = z.int().min(0);
const standingCounts = z.looseObject({
  passed: count,
  failed: count,
  noResult: count,
  waived: count,
  warning: count,
  skipped: count,
  deselected: count,
});

const waiver = z.looseObject({
  reason: z.string(),
  link: z.string().exactOptional(),
  expires: z.string().describe('The last day on which it is valid, YYYY-MM-DD.'),
  daysLeft: count.exactOptional().describe('Full days left after the day of the run; 0: today is the last day.'),
});

const suspect = z.looseObject({
  factor: z.enum(['node', 'identity', 'route', 'provider', 'entry', 'vantage', 'environment', 'store', 'setting', 'spec', 'everything']),
  level: z
    .string()
    .describe(
      "The cluster file's id for node, identity and route; a provider id; `balancer`; the name of a vantage point; an environment; `mysql` or `redis`; a setting.",
    ),
});

const failureCount = z.looseObject({ failed: count, of: count });

const change = z.looseObject({
  topic: z.string(),
  components: z.array(suspect).describe('What changed: one component, or several nodes that changed in the same way.'),
  touches: z.array(suspect).describe('Other components that the change affects.'),
  text: z.string(),
  since: z.string().describe('Start of the last run that saw the old state, ISO 8601.'),
  seen: z.string().describe('Start of the first run that saw the new state.'),
});

const finding = z.looseObject({
  id: z.string(),
  title: z.string().describe('What the run saw, in one sentence. It states a cause only if the run proved it.'),
  severity: z.enum(['critical', 'error', 'warning']),
  symptom: z
    .enum(['every-other-request-fails', 'change-not-visible', 'stale-or-cross-environment-cache', 'token-works-here-not-there'])
    .nullable(),
  layer: z.enum(['balancer', 'node', 'database', 'cache', 'auth', 'provider', 'route', 'network']).nullable(),
  fix: z.enum(['infrastructure', 'route-policy', 'credentials', 'harness']).nullable(),
  culprits: z.array(suspect),
  about: z
    .string()
    .exactOptional()
    .describe(
      'Identifies the finding across runs where its suspects do not, for example if it has none, or if they are nodes of a DNS name.',
    ),
  replaces: z.array(z.string()).exactOptional().describe('Fingerprints of the findings that were merged into it, or that it corrects.'),
  failedChecks: z.array(z.string()).exactOptional().describe('Only for unattributed: the checks whose failures the title counts.'),
  pattern: z.enum(PATTERN_NAMES).exactOptional().describe('Which requests of the suspects fail or are slow.'),
  evidence: z.looseObject({
    inside: failureCount,
    outside: failureCount,
    facts: z.array(z.string()),
    quote: z.string().exactOptional().describe('The fact in which the failing component says why it fails.'),
  }),
  likely: z
    .array(z.looseObject({ cause: z.string(), check: z.string().describe('The command or log line that confirms this cause.') }))
    .exactOptional()
    .describe('Up to three causes that the run could not distinguish, the most likely first.'),
  firstCheck: z.string(),
  acceptLines: z.array(z.string()).exactOptional().describe('Lines for the cluster file that accept this finding, if it may be intended.'),
  next: z.string().describe('The command to run next.'),
  checks: z.array(z.string()).describe('Checks with tests that it explains.'),
  specs: z.array(z.string()).exactOptional().describe('Names of the specs that it explains.'),
  unmet: z
    .array(
      z.looseObject({
        spec: z.string(),
        expectation: z.string(),
        conditions: z.array(z.string()).exactOptional(),
        status: z.number().exactOptional(),
      }),
    )
    .exactOptional()
    .describe('The expectations that those specs did not meet, named as in waivers.'),
  attribution: z.enum(['attributed', 'aliased', 'ambiguous', 'everything', 'unattributed']),
  rivals: z.array(z.array(suspect)),
  waived: waiver.nullable(),
  changes: z.array(change).exactOptional().describe('Changes in the cluster since the last passing run that affect its suspects.'),
  changesCommand: z.string().exactOptional().describe('The command that lists all changes, if the run named a cluster file.'),
});

const status = z.enum(['pass', 'fail', 'unknown', 'not-evaluated', 'not-applicable']);

const checkSummary = z.looseObject({
  id: z.string(),
  verdict: status,
  cells: z.looseObject({ pass: count, fail: count, unknown: count, notEvaluated: count }),
  reason: z.string().nullable(),
  hasRemedy: z
    .boolean()
    .exactOptional()
    .describe('For an inconclusive or skipped check: whether the reason names a setting or an option to add.'),
});

const specTest = z.looseObject({
  id: z.string().describe('The test id.'),
  node: z.string().exactOptional().describe('Absent through the balancer, and for a spec that only reads the stores.'),
  entry: z.enum(['direct', 'balancer']).exactOptional(),
  identity: z.string().exactOptional().describe('Absent for a test without a token.'),
  vantage: z.string().exactOptional().describe('The vantage point that sent it, if the cluster was probed from several.'),
  status,
  latencyMs: z.number().nullable().describe('The time that its steps took; null if it was skipped.'),
  reason: z.string(),
  flaky: z.literal(true).exactOptional().describe('It passed only after a repetition.'),
  allow: z.string().exactOptional().describe('The permissions that a skipped test needs, as the value of --allow.'),
  convergedAfterMs: z
    .record(z.string(), z.number())
    .exactOptional()
    .describe('For a step with `within`: how long each node took to meet it.'),
  failure: z
    .looseObject({
      file: z.string(),
      line: count,
      column: count,
      expected: z.string().exactOptional(),
      received: z.string().exactOptional(),
    })
    .exactOptional()
    .describe('The expectation or step that failed.'),
});

const spec = z.looseObject({
  name: z.string(),
  file: z.string().describe('Relative to the working directory of the run.'),
  line: count,
  tags: z.array(z.string()),
  severity: z.enum(['error', 'warning']),
  status: status.describe('The worst status of its tests.'),
  tests: z.array(specTest).describe('One for each target and identity.'),
  warnings: z
    .array(z.looseObject({ line: count, column: count, message: z.string() }))
    .exactOptional()
    .describe('The lines that may not test what they mean to.'),
});

const optionalMeasurement = z.number().min(0).exactOptional();

const timing = z.looseObject({
  durationMs: count,
  criticalPathMs: count.describe('The longest chain of probes that had to wait for each other.'),
  unansweredMs: count.describe('Time on the critical path spent on probes that got no response.'),
  pausesMs: count.describe('Time on the critical path spent in pauses that probes declare.'),
  betweenMs: count.describe('Time spent on this machine between the probes of the critical path.'),
});

const observer = z.looseObject({
  loopDelayMs: z.looseObject({ p50: count, p99: count, max: count }).describe('Event loop delay of aisbf-check.'),
  cores: count,
  cpuMs: count.exactOptional().describe('Processor time of aisbf-check.'),
  load: optionalMeasurement.describe('The 1-minute load average when the run ended.'),
  waitingShare: optionalMeasurement.describe('Share of the run in which aisbf-check was waiting for a processor.'),
  stolenShare: optionalMeasurement.describe('Share of processor time that the host gave to other virtual machines (steal time).'),
  ownFailures: count.describe('Attempts that failed on this machine, for example because it ran out of file descriptors.'),
  lostConnections: count.describe('Connections that were reset, closed early or timed out.'),
  starved: z
    .array(z.tuple([z.number(), z.number()]))
    .describe(
      'Periods in which aisbf-check got no processor time, as start and end in milliseconds since the run began. Slow responses and lost connections in them do not count against the cluster.',
    ),
});

const convergence = z.looseObject({
  check: z.string(),
  vantage: z.string().exactOptional().describe('The vantage point that measured it, if the cluster was probed from several.'),
  withinMs: z.number().describe('The declared time limit for a change to become visible.'),
  changes: z.array(
    z.looseObject({
      change: z.string(),
      nodes: z
        .record(z.string(), z.number().nullable())
        .describe('Milliseconds from the change to the first response that shows it; null if none did.'),
    }),
  ),
});

/** The schema of what `diagnose --json`, `gate --json` and `judge --json` print. It allows unknown fields, because later versions may add some. */
export const documentSchema = z
  .looseObject({
    version: z.literal(1),
    cluster: z.string(),
    contract: z.string(),
    verdict: z.enum(['pass', 'warn', 'fail', 'unknown']),
    exitCode: z.union([z.literal(0), z.literal(1), z.literal(2)]),
    findings: z.array(finding).describe('Most severe first.'),
    differences: z
      .array(differenceSchema)
      .exactOptional()
      .describe('Which targets gave which response to the requests that bear on a failure.'),
    checks: z.array(checkSummary),
    specs: z.array(spec).exactOptional().describe('The specs that the run selected; absent if there are none.'),
    comparison: comparisonSchema.exactOptional().describe('How the cluster differs from the one that gate --against names.'),
    convergence: z.array(convergence).exactOptional().describe('When each node showed each change.'),
    coverage: z.looseObject({
      evaluated: count.describe('The number of checks in which at least one test passed or failed.'),
      of: count.describe('The total number of checks in the run.'),
      notCovered: z.array(
        z.looseObject({
          area: z.string(),
          declare: z.string(),
          example: z.string(),
          remedy: z.string().nullable().exactOptional().describe('The setting or option to add; null if declare holds a reason.'),
          setting: z.string().exactOptional().describe('Identifies the missing setting, if one is missing.'),
          sentence: z.string().exactOptional().describe('For a declared store whose use was not tested: why, and what to add.'),
        }),
      ),
    }),
    inconclusive: z
      .array(z.looseObject({ check: z.string(), testCases: count, reason: z.string(), hint: z.string() }))
      .describe('Required checks that have no result. They are the reason for exit code 2.'),
    rollout: z
      .object({ changed: z.array(z.string()), unchanged: z.array(z.string()) })
      .exactOptional()
      .describe('With gate --wait: the ids of the nodes that did and did not change during the wait.'),
    remarks: z
      .array(z.string())
      .exactOptional()
      .describe('Observations that are not findings, such as a failed probe that changed no result.'),
    spent: z
      .looseObject({
        requests: count,
        completions: count,
        tokens: count.exactOptional().describe('The sum of usage.total_tokens. If no response reports it, the number of reserved tokens.'),
        cost: z.number().exactOptional().describe("Calculated from the budget's costPerMillionTokens."),
      })
      .describe('What the run consumed. In a merged run, a request that several shards sent counts once.'),
    record: z.string().nullable().describe('Path of the run record.'),
    observer: observer.exactOptional().describe('The load on the machine that sent the probes.'),
    timing: timing.exactOptional().describe("A breakdown of the run's duration, in milliseconds."),
    proxy: z
      .looseObject({
        declaredBy: z.enum(['cluster file', '--proxy']),
        source: z.enum(['url', 'env']).describe('env: the proxy variables of the environment.'),
        places: z
          .record(z.string(), z.string().nullable())
          .describe('The proxy address, without credentials, for each node, `balancer` or `neighbour:NAME`; null for a direct connection.'),
      })
      .exactOptional()
      .describe('The declared HTTP proxy of probes; absent if none is declared.'),
    shard: z
      .looseObject({ index: count, of: count })
      .exactOptional()
      .describe('Present if this run is one shard, which reports no root cause.'),
    missingShards: z
      .array(z.looseObject({ vantage: z.string().exactOptional(), missing: z.array(count), of: count, testCases: count }))
      .exactOptional()
      .describe('Shards that the merged record lacks, and how many tests they have.'),
    tests: z
      .looseObject({
        all: standingCounts,
        declared: standingCounts,
        notSent: count.exactOptional().describe('How many of the declared tests with a warning were not sent. Absent if none.'),
      })
      .exactOptional()
      .describe('All tests, and those of specs, routes and consistency. Only failed and noResult keep a run from passing.'),
    labConfig: z.array(z.string()).exactOptional().describe('The values of --config of the lab that the run was in. Absent otherwise.'),
    labFaults: z.array(z.string()).exactOptional().describe('The values of --fault of the lab that the run was in. Absent otherwise.'),
    madeUpRoutes: z.literal(true).exactOptional().describe('The run was in a lab that made up the routes. Absent otherwise.'),
    truncated: z.literal(true).exactOptional().describe('The record is truncated: the run was killed. Absent otherwise.'),
  })
  .describe('The outcome of one aisbf-check run.') satisfies z.ZodType<Document>;
