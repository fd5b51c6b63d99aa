import { resolve } from 'node:path';
import type { ClusterSource } from '../../cluster-file/declaring-file.js';
import { ClusterFileError, describeProblems, type Problem } from '../../cluster-file/problem.js';
import { locateProblems } from '../../cluster-file/problems-in.js';
import type { Path, YamlSource } from '../../cluster-file/yaml-source.js';
import type { ValidationError } from '../../cluster-file/zod-problems.js';
import { isMap } from '../../model/json-value.js';
import { displayPath } from '../../model/paths.js';
import type { JsonSchema, SourceLocation, SpecWarning } from '../../model/spec.js';

/** The run record stores the source line of every expectation. It is truncated, because a minified file is one long line. */
const MAX_LINE_LENGTH = 500;

/** The fields of a logged request that no provider sees. */
export interface DroppedFields {
  /** The path of the key that names the request's file. */
  readonly path: Path;
  readonly keys: readonly string[];
}

export class SpecSource {
  readonly errors: ValidationError[] = [];
  readonly warnings: ValidationError[] = [];
  /** The warnings that the spec being read takes into the reports. */
  readonly unclear: SpecWarning[] = [];
  /** The dropped fields of the spec being read. */
  readonly droppedFields: DroppedFields[] = [];
  /** The keys of `defaults.expect` that fit some step. */
  readonly usedDefaults = new Set<string>();
  /** Caches the JSON Schema files that the specs refer to, by path. Many specs may refer to the same file. */
  readonly schemaFiles = new Map<string, JsonSchema>();
  /** The absolute paths of all files that the specs refer to. */
  readonly referencedFiles = new Set<string>();

  /** The path relative to the working directory, with forward slashes. */
  readonly file: string;
  readonly absolutePath: string;
  readonly yaml: YamlSource;

  constructor({ file, yaml, cwd }: ClusterSource) {
    this.file = displayPath(file, cwd);
    this.absolutePath = resolve(cwd, file);
    this.yaml = yaml;
  }

  /** Whether a lab wrote these specs from a run record, which may be somebody else's. */
  get isFromRecord(): boolean {
    return isMap(this.yaml.value) && this.yaml.value['recordedSpecs'] === true;
  }

  /** Returns the position of a value, or that of its key if the value begins on a later line. */
  locate(path: Path): SourceLocation {
    const [key, value] = [this.yaml.keyAt(path), this.yaml.valueAt(path)];
    const { line, column } = key.line === value.line ? value : key;
    return { line, column, text: this.yaml.lineText(line).slice(0, MAX_LINE_LENGTH) };
  }

  problems(kind: 'errors' | 'warnings'): readonly Problem[] {
    // `locateProblems` adds the syntax errors of the YAML, which must not appear among the warnings.
    const yaml = kind === 'errors' ? this.yaml : { ...this.yaml, problems: [] };
    return locateProblems(yaml, this[kind]).map((problem) => ({ ...problem, file: this.file }));
  }
}

export type Warn = ((problem: Problem) => void) | undefined;

/** @throws {ClusterFileError} with the mistakes of all sources */
export function reportProblems(sources: readonly SpecSource[], file: string, warn: Warn): void {
  const problems = sources.flatMap((source) => source.problems('errors'));
  if (problems.length > 0) {
    // `name` and `page` only shape the message: it speaks of the "specs of" the file, and refers to the manual page `specs`.
    throw new ClusterFileError(file, problems, { summary: describeProblems({ file, name: 'specs of', page: 'specs' }, problems) });
  }
  for (const warning of sources.flatMap((source) => source.problems('warnings'))) warn?.(warning);
}
