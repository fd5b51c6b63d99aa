import { dirname } from 'node:path';
import { partition } from 'es-toolkit';
import { z } from 'zod';
import { readConfigurationText } from '../../../cluster-file/read-text.js';
import { readYaml } from '../../../cluster-file/yaml-source.js';
import { filesOfEntry } from '../../../specs/file/find-spec-files.js';

const outline = z.object({ specs: z.unknown().transform((specs) => [specs].flat()) }).catch({ specs: [] });

/**
 * Gives the absolute paths of the files that hold the specs of a cluster. It reads no spec and no secret, so a mistake there fails the spec
 * files and not Vitest's start. The cluster file is one of them if it has specs in place, or if no other file could show its mistake.
 */
export async function testFilesOf(clusterFile: string): Promise<readonly string[]> {
  // The runner reads the file again, and reports why it cannot.
  const text = await readConfigurationText(clusterFile).catch(() => '');
  const entries = outline.parse(readYaml(text).value).specs;
  const paths = entries.filter((entry) => typeof entry === 'string');
  const [exclusions, inclusions] = partition(paths, (path) => path.startsWith('!'));
  const filesOf = (entry: string): readonly string[] => filesOfEntry(entry, dirname(clusterFile));
  const excluded = new Set([clusterFile, ...exclusions.flatMap((entry) => filesOf(entry.slice(1)))]);
  const files = [...new Set(inclusions.flatMap(filesOf))].filter((file) => !excluded.has(file));
  return paths.length < entries.length || files.length === 0 ? [clusterFile, ...files] : files;
}
