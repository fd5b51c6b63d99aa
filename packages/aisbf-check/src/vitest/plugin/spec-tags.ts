import { uniq } from 'es-toolkit';
import type { TestProject } from 'vitest/node';
import type { TagSet } from './protocol.js';
import type { SpecFiles } from './spec-files.js';

/** Returns the combinations of tags that a tag filter must decide on. Only Vitest's workers can evaluate the filter. */
export async function tagSetsToFilter({ config, vitest }: TestProject, specFiles: SpecFiles): Promise<readonly TagSet[]> {
  if (config.tagsFilter === undefined && !vitest.config.listTags) return [];
  const tagSets: readonly TagSet[] = [[], ...(await specFiles.readSpecs()).map(({ tags }) => tags)];
  return [...new Map(tagSets.map((tags) => [JSON.stringify(tags), tags])).values()];
}

/** Vitest rejects a filter with a tag that its configuration does not define. */
export function defineTags({ config }: TestProject, tagSets: readonly TagSet[]): void {
  for (const name of uniq(tagSets.flat())) {
    if (!config.tags.some((tag) => tag.name === name)) config.tags.push({ name });
  }
}
