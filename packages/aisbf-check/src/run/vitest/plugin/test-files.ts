import { dirname } from 'node:path';
import { partition } from 'es-toolkit';
import { z } from 'zod';
import { readConfigurationText } from '../../../cluster-file/read-text.js';
import { readYaml } from '../../../cluster-file/yaml-source.js';
import { filesOfEntry } from '../../../specs/file/find-spec-files.js';

const lenientList = z
  .unknown()
  .optional()
  .transform((value) => [value ?? []].flat());
const testKeysSchema = z
  .object({ specs: lenientList, routes: lenientList, consistency: lenientList })
  .catch({ specs: [], routes: [], consistency: [] });

/**
 * Returns the absolute paths of the files that hold the specs of a cluster. The function validates no spec and reads no secret, so Vitest
 * can start even if a spec is invalid or a secret is missing. The cluster file is included if it has tests itself. It is also included if
 * no spec file exists, because an error needs a file to appear in.
 */
export async function testFilesOf(clusterFile: string): Promise<readonly string[]> {
  // A read error is ignored here, because the process that runs the specs reads the file again and reports the error.
  const text = await readConfigurationText(clusterFile).catch(() => '');
  const { specs, routes, consistency } = testKeysSchema.parse(readYaml(text).value);
  // An entry of `specs` is a path, a path to exclude (with a leading `!`), or a spec that is written inline.
  const paths = specs.filter((entry) => typeof entry === 'string');
  const [exclusions, inclusions] = partition(paths, (path) => path.startsWith('!'));
  const filesOf = (entry: string): readonly string[] => filesOfEntry(entry, dirname(clusterFile));
  const excluded = new Set([clusterFile, ...exclusions.flatMap((entry) => filesOf(entry.slice(1)))]);
  const files = [...new Set(inclusions.flatMap(filesOf))].filter((file) => !excluded.has(file));
  const hasInlineSpecs = paths.length < specs.length;
  const hasOwnTests = hasInlineSpecs || routes.length > 0 || consistency.length > 0;
  return hasOwnTests || files.length === 0 ? [clusterFile, ...files] : files;
}
