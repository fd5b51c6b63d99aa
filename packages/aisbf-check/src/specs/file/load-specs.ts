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
function specsOrThrow(collector: SpecCollector, file: string, warn: Warn): readonly Spec[] {
  const problems = collector.sources.flatMap((source) => source.problems('errors'));
  if (problems.length > 0) {
    // `name` and `page` only shape the message: it speaks of the "specs of" the file, and refers to the manual page `specs`.
    throw new ClusterFileError(file, problems, { summary: describeProblems({ file, name: 'specs of', page: 'specs' }, problems) });
  }
  for (const warning of collector.sources.flatMap((source) => source.problems('warnings'))) warn?.(warning);
  return collector.specs;
}

const isExclusion = (entry: unknown): entry is string => typeof entry === 'string' && entry.startsWith('!');

/** @throws {ClusterFileError} with the mistakes of all files */
export async function loadSpecs(clusterFile: string, yaml: YamlSource, cluster: Cluster, warn: Warn): Promise<readonly Spec[]> {
  const folder = resolve(dirname(clusterFile));
  const source = new SpecSource(displayPath(clusterFile), yaml);
  const root = new Field(source, [], yaml.value);
  const entries = root.get('specs').items;
  const collector = new SpecCollector(cluster);
  collector.sources.push(source);

  // An inline spec has no `defaults` key, so the defaults are read from a field that does not exist.
  const noDefaults = readDefaults(new Field(source, [], undefined));
  const exclusions = entries.map(({ value }) => value).filter(isExclusion);
  const excludedFiles = exclusions.flatMap((exclusion) => filesOfEntry(exclusion.slice('!'.length), folder));
  const filesToSkip = new Set([resolve(clusterFile), ...excludedFiles]);
  for (const entry of entries) {
    if (typeof entry.value !== 'string') {
      collector.add(entry, noDefaults);
      continue;
    }
    if (isExclusion(entry.value)) continue;
    const files = filesOfEntry(entry.value, folder).filter((file) => file !== resolve(clusterFile));
    if (files.length === 0) entry.fail(`${entry.value} matches no spec file; paths start from the folder of the cluster file`);
    for (const file of files.filter((path) => !filesToSkip.has(path))) {
      filesToSkip.add(file);
      const text = await readConfigurationText(file).catch((cause) =>
        entry.fail(`cannot read ${displayPath(file)}: ${whyUnreadable(cause)}`),
      );
      if (text !== undefined) collector.addFile(displayPath(file), text);
    }
  }
  return specsOrThrow(collector, clusterFile, warn);
}

/** @throws {ClusterFileError} with all mistakes */
export function specsOf(text: string, cluster: Cluster, file = 'specs/example.yaml', warn?: Warn): readonly Spec[] {
  const collector = new SpecCollector(cluster);
  collector.addFile(file, text);
  return specsOrThrow(collector, file, warn);
}
