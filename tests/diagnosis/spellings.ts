import { pick, uniq } from 'es-toolkit';
import { parse } from 'yaml';
import { z } from 'zod';
import type { Expected } from '../../packages/lab/src/model/lab.js';

/** The two ways in which a cluster file can declare the same routes. */
export const SPELLINGS = ['routes', 'specs'] as const;
export type Spelling = (typeof SPELLINGS)[number];

const labFile = z.looseObject({
  routes: z.array(
    z.object({
      id: z.string(),
      model: z.string(),
      identities: z.array(z.string()),
      forceStream: z.boolean().optional(),
      expect: z.record(z.string(), z.json()),
    }),
  ),
});

/** Returns a lab's cluster file as it is, or with a chat spec in place of each route. */
export function spelledWith(spelling: Spelling, clusterFile: string): string {
  if (spelling === 'routes') return clusterFile;
  const { routes, ...others } = labFile.parse(parse(clusterFile));
  const specs = routes.map(({ id, model, identities, forceStream, expect }) => ({
    name: `${id} responds`,
    as: identities,
    forceStream,
    chat: { model, prompt: 'ping', ...(expect['streaming'] === true && { stream: true }) },
    expect: pick(expect, ['maxLatencyMs', 'maxTokens']),
  }));
  return JSON.stringify({ ...others, specs });
}

/** Returns the suspects of all findings. A route gets the name of its model, as it has without `routes`. */
export function suspectsIn(
  { findings }: { readonly findings: readonly Pick<Expected, 'culprits'>[] },
  clusterFile: string,
): readonly string[] {
  const { routes } = labFile.parse(parse(clusterFile));
  const names = new Map(routes.map(({ id, model }) => [id, model.replace(/^.*:/, '')]));
  const suspects = findings.flatMap(({ culprits }) => culprits);
  return uniq(suspects.map(({ factor, level }) => `${factor} ${factor === 'route' ? (names.get(level) ?? level) : level}`)).toSorted();
}
