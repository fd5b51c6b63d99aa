import type { Cluster } from '../../cluster-file/cluster.js';
import type { ClusterSource } from '../../cluster-file/declaring-file.js';
import { readConfigurationText, whyUnreadable } from '../../cluster-file/read-text.js';
import { displayPath } from '../../model/paths.js';
import type { Spec } from '../../model/spec.js';
import { noteDroppedFields } from './dropped-fields.js';
import { Field } from './field.js';
import { readDefaults } from './read-defaults.js';
import { SpecCollector } from './spec-collector.js';
import { specEntriesOf } from './spec-entries.js';
import { reportProblems, type Warn } from './spec-source.js';

/** Receives the absolute paths of a file that a spec refers to, whether it exists or not, and of that spec's file. */
export type OnReference = (file: string, specFile: string) => void;

/** @throws {ClusterFileError} with the mistakes of all files */
export async function loadSpecs(
  declaring: ClusterSource,
  cluster: Cluster,
  warn: Warn,
  onReference?: OnReference,
  rewritten?: readonly string[],
): Promise<readonly Spec[]> {
  const { root, entries } = specEntriesOf(declaring, rewritten);
  const collector = new SpecCollector(cluster);
  collector.sources.push(root.source);

  // An inline spec has no `defaults` key, so the defaults are read from a field that does not exist.
  const noDefaults = readDefaults(new Field(root.source, [], undefined));
  for (const { field, files } of entries) {
    if (files === undefined) collector.add(field, noDefaults);
    for (const file of files ?? []) {
      const text = await readConfigurationText(file).catch((cause) =>
        field.fail(`cannot read ${displayPath(file, declaring.cwd)}: ${whyUnreadable(cause)}`),
      );
      if (text !== undefined) collector.addFile(file, text, declaring.cwd);
    }
  }
  for (const source of collector.sources) for (const file of source.referencedFiles) onReference?.(file, source.absolutePath);
  noteDroppedFields(collector.droppedFields);
  reportProblems(collector.sources, declaring.file, warn);
  return collector.specs;
}

/** @throws {ClusterFileError} with all mistakes */
export function specsOf(text: string, cluster: Cluster, file = 'specs/example.yaml', warn?: Warn): readonly Spec[] {
  const collector = new SpecCollector(cluster);
  collector.addFile(file, text, process.cwd());
  noteDroppedFields(collector.droppedFields);
  reportProblems(collector.sources, file, warn);
  return collector.specs;
}
