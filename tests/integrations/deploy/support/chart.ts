import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { z } from 'zod';
import { runProgram } from './programs.js';

export const root = join(import.meta.dirname, '../../../..');
export const chart = join(root, 'deploy/helm/aisbf-check');

/** The minimum values that the chart requires. */
export const MIN = { image: { repository: 'registry.example/aisbf-check' }, clusterFile: 'nodes: ["http://n1:17765"]\n' };

/** Runs `helm template` with these values. */
export const template = (values: object, ...options: readonly string[]) =>
  runProgram('helm', ['template', 'shop', chart, '--values', '-', ...options], JSON.stringify(values));

const configMapVolume = z.object({ name: z.string(), items: z.array(z.object({ key: z.string(), path: z.string() })).optional() });
const podSpec = z.looseObject({
  containers: z.tuple([
    z.looseObject({
      command: z.array(z.string()).optional(),
      args: z.array(z.string()),
      workingDir: z.string(),
      env: z.array(z.object({ name: z.string(), value: z.string().optional() })),
      volumeMounts: z.array(z.object({ name: z.string(), mountPath: z.string() })),
    }),
  ]),
  volumes: z.array(z.object({ name: z.string(), configMap: configMapVolume.optional() }).loose()),
});
const jobSpec = z.object({ template: z.object({ spec: podSpec }) });
const resource = z.object({
  kind: z.string(),
  metadata: z.object({ name: z.string(), annotations: z.record(z.string(), z.string()).optional() }),
  data: z.record(z.string(), z.string()).optional(),
  binaryData: z.record(z.string(), z.string()).optional(),
  spec: z.unknown().optional(),
});

/** A Kubernetes object as the chart renders it. */
export type Resource = z.infer<typeof resource>;

/** Parses the Kubernetes objects of a manifest. */
export const resourcesIn = (manifest: string): readonly Resource[] =>
  parseAllDocuments(manifest).map((document) => resource.parse(document.toJS()));

/** Returns the pod spec of a CronJob, a Job or a Pod. */
export function podOf({ kind, spec }: Resource): z.infer<typeof podSpec> {
  if (kind === 'Pod') return podSpec.parse(spec);
  const job =
    kind === 'CronJob' ? z.object({ jobTemplate: z.object({ spec: jobSpec }) }).parse(spec).jobTemplate.spec : jobSpec.parse(spec);
  return job.template.spec;
}

/** Returns the CronJob, Job or Pod of this name. */
export function workload(resources: readonly Resource[], name: string): Resource {
  const found = resources.find(({ kind, metadata }) => /Job$|^Pod$/.test(kind) && metadata.name === name);
  if (found === undefined) throw new Error(`Failed to find ${name}: the chart has no such job. Please correct the test.`);
  return found;
}
