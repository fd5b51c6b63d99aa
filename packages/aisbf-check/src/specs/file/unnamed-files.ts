import { dirname, resolve } from 'node:path';
import { noop } from 'es-toolkit';
import { glob } from 'tinyglobby';
import { readClusterSource } from '../../cluster-file/declaring-file.js';
import { readConfigurationText } from '../../cluster-file/read-text.js';
import { readYaml } from '../../cluster-file/yaml-source.js';
import { isMap } from '../../model/json-value.js';
import { displayPath } from '../../model/paths.js';
import { SPEC_FOLDERS } from '../../model/spec.js';
import { specEntriesOf } from './spec-entries.js';

const IN_SPEC_FOLDERS = `{${SPEC_FOLDERS.join()}}/**/*.{yaml,yml,YAML,YML,json}`;
/** The cluster file may lie in a large repository, so the search is shallow and reads a bounded number of files. */
const NEARBY_FILES = [IN_SPEC_FOLDERS, '*.{yaml,yml}', '*/*.{yaml,yml}'];
const MAX_FILES_READ = 200;
const MAX_FILES_SHOWN = 5;

const specItemsOf = (file: unknown): readonly unknown[] => [isMap(file) ? file['specs'] : file].flat();

/** A step of a spec has one of these keys. The keys distinguish specs from CI workflows, which have names and steps too. */
const hasAction = (step: unknown): boolean =>
  isMap(step) && (isMap(step['chat']) || isMap(step['redis']) || typeof step['request'] === 'string' || typeof step['sql'] === 'string');

function looksLikeSpec(item: unknown): boolean {
  if (!isMap(item) || !('name' in item)) return false;
  // A spec is a single step itself, or it has a list of steps.
  const possibleSteps = [item, item['steps']].flat();
  return possibleSteps.some(hasAction);
}

/** Returns undefined for an unreadable file. That is no error, because the search only produces a hint. */
const yamlOf = (path: string): Promise<unknown> =>
  readConfigurationText(path).then(
    (text) => readYaml(text).value,
    () => undefined,
  );

export async function looksLikeSpecFile(path: string): Promise<boolean> {
  const value = await yamlOf(path);
  const isClusterFile = isMap(value) && 'nodes' in value;
  return !isClusterFile && specItemsOf(value).some(looksLikeSpec);
}

/** Lists the files near a cluster file that look like spec files, and that its `specs` key neither names nor excludes. */
export async function unnamedSpecFiles(clusterFile: string, cwd: string, patterns = NEARBY_FILES): Promise<readonly string[]> {
  const folder = resolve(cwd, dirname(clusterFile));
  const source = await readClusterSource(clusterFile, cwd).catch(noop);
  const named = source ? specEntriesOf(source).namedFiles : new Set();
  const found = await Promise.all(patterns.map((pattern) => glob(pattern, { cwd: folder, ignore: ['**/node_modules/**'] })));
  const candidates = new Set(found.flatMap((files) => files.sort()).map((file) => resolve(folder, file)));

  const unnamed: string[] = [];
  for (const file of [...candidates].filter((path) => !named.has(path)).slice(0, MAX_FILES_READ)) {
    if (await looksLikeSpecFile(file)) unnamed.push(displayPath(file, cwd));
  }
  return unnamed.sort();
}

export async function unnamedSpecsWarning(clusterFile: string, cwd: string): Promise<string | undefined> {
  const files = await unnamedSpecFiles(clusterFile, cwd, [IN_SPEC_FOLDERS]);
  const [first] = files;
  if (first === undefined) return undefined;
  const more = files.length > MAX_FILES_SHOWN ? ` and ${files.length - MAX_FILES_SHOWN} more` : '';
  const path = displayPath(resolve(cwd, first), resolve(cwd, dirname(clusterFile)));
  // A folder stands only for its YAML files.
  const entry = first.endsWith('.json') ? path : `${path.split('/')[0]}/`;
  return `the specs in ${files.slice(0, MAX_FILES_SHOWN).join(', ')}${more} are not run, because ${displayPath(clusterFile, cwd)} does not name them. Please add "specs: [${entry}]", or exclude a file there with "!${path}".`;
}
