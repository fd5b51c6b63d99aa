import { dirname, resolve } from 'node:path';
import type { Cluster } from '../../cluster-file/cluster.js';
import { ClusterFileError, describeProblems, type Problem } from '../../cluster-file/problem.js';
import { readConfigurationText, whyUnreadable } from '../../cluster-file/read-text.js';
import type { YamlSource } from '../../cluster-file/yaml-source.js';
import type { Spec } from '../../model/spec.js';
import { Field } from './field.js';
import { displayPath, filesOfEntry } from './find-spec-files.js';
import { readDefaults } from './read-defaults.js';
import { SpecCollector } from './spec-collector.js';
import { SpecSource } from './spec-source.js';

type Warn = ((problem: Problem) => void) | undefined;

/** @throws {ClusterFileError} with the mistakes of all files */
function finish(collector: SpecCollector, file: string, warn: Warn): readonly Spec[] {
  const problems = collector.sources.flatMap((source) => source.problems('errors'));
  if (problems.length > 0) {
    throw new ClusterFileError(file, problems, { summary: describeProblems({ file, name: 'specs of', page: 'specs' }, problems) });
  }
  for (const warning of collector.sources.flatMap((source) => source.problems('warnings'))) warn?.(warning);
  return collector.specs;
}

const isExclusion = (entry: unknown): entry is string => typeof entry === 'string' && entry.startsWith('!');

/**
 * Loads the specs (the user's own tests) that the `specs` key of a cluster file lists: folders, files, globs and inline specs.
 * @throws {ClusterFileError} with the mistakes of all files
 */
export async function loadSpecs(clusterFile: string, yaml: YamlSource, cluster: Cluster, warn: Warn): Promise<readonly Spec[]> {
  const folder = resolve(dirname(clusterFile));
  const source = new SpecSource(displayPath(clusterFile), yaml);
  const root = new Field(source, [], yaml.value);
  const entries = root.get('specs').items;
  const collector = new SpecCollector(cluster);
  collector.sources.push(source);

  const noDefaults = readDefaults(new Field(source, [], undefined));
  const excluded = entries.flatMap(({ value }) => (isExclusion(value) ? filesOfEntry(value.slice(1), folder) : []));
  const done = new Set([resolve(clusterFile), ...excluded]);
  for (const entry of entries) {
    if (typeof entry.value !== 'string') collector.add(entry, noDefaults);
    if (typeof entry.value !== 'string' || isExclusion(entry.value)) continue;
    const files = filesOfEntry(entry.value, folder).filter((file) => file !== resolve(clusterFile));
    if (files.length === 0) entry.fail(`${entry.value} matches no spec file; paths start from the folder of the cluster file`);
    for (const file of files.filter((path) => !done.has(path))) {
      done.add(file);
      const text = await readConfigurationText(file).catch((cause) =>
        entry.fail(`cannot read ${displayPath(file)}: ${whyUnreadable(cause)}`),
      );
      if (text !== undefined) collector.addFile(displayPath(file), text);
    }
  }
  return finish(collector, clusterFile, warn);
}

/**
 * Reads the text of one spec file, for a cluster that is already loaded.
 * @throws {ClusterFileError} with all mistakes
 */
export function specsOf(text: string, cluster: Cluster, file = 'specs/example.yaml', warn?: Warn): readonly Spec[] {
  const collector = new SpecCollector(cluster);
  collector.addFile(file, text);
  return finish(collector, file, warn);
}
