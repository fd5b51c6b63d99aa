import { z } from 'zod';

/** The JSON document that is posted to the webhook configured under `notify:`. It reports a finding of one cluster, or of a fleet. */
export const alertSchema = z.object({
  version: z.literal(1),
  kind: z
    .enum(['new', 'worse', 'spreading', 'reminder', 'resolved', 'untested'])
    .describe('Why the message is sent. spreading: at least twice as many clusters of a fleet have it. untested: its tests could not run.'),
  reopened: z.literal(true).exactOptional().describe('Set with the kind new, if the finding was resolved before and has returned.'),
  removed: z.array(z.string()).exactOptional().describe('Set with the kind resolved, if these suspects were removed instead of repaired.'),
  cluster: z.string().describe('Name of the cluster, or of the fleet.'),
  clusters: z.array(z.string()).exactOptional().describe('The clusters of a fleet that have it.'),
  fingerprint: z.string().describe('Equal for the same finding in every run.'),
  title: z.string(),
  severity: z.enum(['critical', 'error', 'warning']),
  since: z.iso.datetime().describe('Start of the first run with the finding.'),
  runs: z.int().positive().describe('Runs with the finding.'),
  changed: z.array(z.string()).exactOptional().describe('Changes since the last green run that touch its suspects, a line each.'),
  specs: z
    .array(z.object({ name: z.string(), file: z.string(), line: z.int(), reason: z.string() }))
    .exactOptional()
    .describe('The specs that it fails, each with the line and the condition that failed.'),
  problems: z
    .array(z.string())
    .exactOptional()
    .describe('Problems of the run itself: test data that it could not remove, and files that it could not write.'),
  firstCheck: z.string().optional().describe('What to check first. Absent if it is resolved.'),
  next: z.string().optional().describe('The next command. Absent if it is resolved.'),
});

export type Alert = Readonly<Omit<z.infer<typeof alertSchema>, 'version'>>;

export type AlertKind = Alert['kind'];
