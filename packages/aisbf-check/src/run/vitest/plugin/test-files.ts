import { dirname } from 'node:path';
import { partition } from 'es-toolkit';
import { z } from 'zod';
import { readConfigurationText } from '../../../cluster-file/read-text.js';
import { readYaml } from '../../../cluster-file/yaml-source.js';
import { filesOfEntry } from '../../../specs/file/find-spec-files.js';

const list = z
  .unknown()
  .optional()
  .transform((value) => [value ?? []].flat());
const outline = z.object({ specs: list, routes: list, consistency: list }).catch({ specs: [], routes: [], consistency: [] });

/**
 * Gives the absolute paths of the files that hold the specs of a cluster. It reads no spec and no secret, so a mistake there fails the spec
 * files and not Vitest's start. The cluster file is one of them if it has specs or short forms, or if no other file could show its mistake.
 */
export async function testFilesOf(clusterFile: string): Promise<readonly string[]> {
  // The runner reads the file again, and reports why it cannot.
  const text = await readConfigurationText(clusterFile).catch(() => '');
  const { specs: entries, routes, consistency } = outline.parse(readYaml(text).value);
  const paths = entries.filter((entry) => typeof entry === 'string');
  const [exclusions, inclusions] = partition(paths, (path) => path.startsWith('!'));
  const filesOf = (entry: string): readonly string[] => filesOfEntry(entry, dirname(clusterFile));
  const excluded = new Set([clusterFile, ...exclusions.flatMap((entry) => filesOf(entry.slice(1)))]);
  const files = [...new Set(inclusions.flatMap(filesOf))].filter((file) => !excluded.has(file));
  const hasOwnTests = paths.length < entries.length || routes.length > 0 || consistency.length > 0;
  return hasOwnTests || files.length === 0 ? [clusterFile, ...files] : files;
}
