import { readdirSync, readFileSync } from 'node:fs';
import { z } from 'zod';
import { bearers } from '../../../../packages/fake-aisbf/src/recorder/recording.js';

const recording = z.object({
  id: z.string(),
  request: z.object({
    method: z.string(),
    path: z.string(),
    bearer: z.enum(bearers),
    body: z.unknown().optional(),
    text: z.string().optional(),
  }),
  response: z.object({
    status: z.number(),
    contentType: z.string(),
    headers: z.record(z.string(), z.string()),
    json: z.unknown().optional(),
    body: z.string().optional(),
  }),
});

const root = new URL('../../../../fixtures/recordings/', import.meta.url);

/** Returns each folder of recordings, `aisbf-VERSION`, with its topics. */
export const recordedReleases = (): readonly { readonly folder: string; readonly release: string; readonly topics: readonly string[] }[] =>
  readdirSync(root).flatMap((folder) => {
    const [, release] = /^aisbf-(\d+\.\d+\.\d+)/.exec(folder) ?? [];
    if (release === undefined) return [];
    const topics = readdirSync(new URL(folder, root)).map((file) => file.replace(/\.json$/, ''));
    return [{ folder, release, topics: topics.sort() }];
  });

/** Reads the recorded requests and responses of one topic of a release. */
export function readRecordings(release: string, topic: string): readonly z.infer<typeof recording>[] {
  const file = new URL(`${release}/${topic}.json`, root);
  return z.array(recording).parse(JSON.parse(readFileSync(file, 'utf8')));
}
