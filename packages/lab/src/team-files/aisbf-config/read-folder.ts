import { isUtf8 } from 'node:buffer';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isPlainObject, lowerCase, mapValues, uniqBy } from 'es-toolkit';
import { findNodeAtLocation, type Node, type ParseError, parseTree, printParseErrorCode } from 'jsonc-parser';
import { z } from 'zod';
import { findInstallation } from '../../components/nodes/released/installation.js';
import type { NodeKindName } from '../../model/lab-options.js';
import { LabConfigError, LabUsageError } from '../../support/errors.js';
import { cacheProblems, checkWith, FILE_NAMES, type Fields, type FileName, problemsIn, type WrittenFiles } from './loader-rules.js';
import type { FieldProblem } from './pydantic.js';
import { rejectionBy } from './release-loader.js';
import { modelsOf } from './release-models.js';

const MAX_FILE_MB = 16;
const MAX_PROBLEMS_SHOWN = 10;
const NO_START = 'A node does not start with this file';
const SET_ASIDE = 'A node sets this file aside and starts without its rotations';

interface ParsedFile {
  readonly path: string;
  readonly text: string;
  readonly tree: Node;
  readonly fields: Fields;
}

/** The nodes whose loader judges the files. */
export interface Loader {
  readonly release: string;
  readonly nodeKind: NodeKindName;
  readonly python?: string | undefined;
}

/** A problem never quotes the file, because any line may hold a key. */
interface Problem {
  readonly offset: number;
  readonly cause: string;
}

function rejection(path: string, text: string, problems: readonly Problem[], consequence: string): LabConfigError {
  const lines = problems.slice(0, MAX_PROBLEMS_SHOWN).map(({ offset, cause }) => {
    const before = text.slice(0, offset).split(/\r\n?|\n/);
    return `\n  ${path}:${before.length}:${(before.at(-1)?.length ?? 0) + 1}: ${cause}`;
  });
  return new LabConfigError(`Failed to load ${path}: AISBF rejects it.${lines.join('')}\n${consequence}. Please correct it.`);
}

function syntaxProblem(text: string, { error, offset }: ParseError): Problem {
  const code = printParseErrorCode(error);
  const before = text.slice(0, offset).trimEnd();
  const rest = text.slice(offset);
  if (text.startsWith('\uFEFF')) return { offset: 0, cause: 'it begins with a byte order mark; save it as UTF-8 without BOM' };
  if (text.trim() === '') return { offset: 0, cause: 'it is empty' };
  if (before.endsWith(',') && /^[\]}]/.test(rest)) return { offset: before.length - 1, cause: 'JSON allows no trailing comma' };
  if (code === 'InvalidCommentToken') return { offset, cause: 'JSON allows no comments' };
  if (rest.startsWith('<<<<<<<')) return { offset, cause: 'it has an unresolved merge conflict' };
  if (/^['“”‘’]/.test(rest)) return { offset, cause: 'JSON needs straight double quotes' };
  return { offset, cause: `invalid JSON: ${lowerCase(code)}` };
}

function locate(tree: Node, { path, cause }: FieldProblem): Problem {
  const field = z.core.toDotPath(path) || 'the file';
  const value = findNodeAtLocation(tree, [...path]);
  if (value !== undefined) return { offset: value.offset, cause: `${field}: ${cause}` };
  return { offset: findNodeAtLocation(tree, path.slice(0, -1))?.offset ?? 0, cause: `${field} is missing` };
}

function rejectionOfFields({ path, text, tree }: ParsedFile, problems: readonly FieldProblem[], consequence: string): LabConfigError {
  const located = uniqBy(
    problems.map((problem) => locate(tree, problem)),
    ({ cause }) => cause,
  );
  return rejection(path, text, located, consequence);
}

function readBytes(path: string): Buffer {
  const message = `Failed to read ${path}: it is not a readable file of at most ${MAX_FILE_MB} MB. Please check it.`;
  try {
    const stats = statSync(path);
    if (stats.isFile() && stats.size <= MAX_FILE_MB * 1e6) return readFileSync(path);
  } catch (cause) {
    throw new LabConfigError(message, { cause });
  }
  throw new LabConfigError(message);
}

/** Python also reads `NaN` and `Infinity` as numbers. Fractions of the same length take their place, so that positions stay true. */
const withJsonNumbers = (text: string): string =>
  text.replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*"|NaN|Infinity/g, (token) => (token.startsWith('"') ? token : '9.5'.padStart(token.length, '9')));

function parseFile(folder: string, name: FileName): ParsedFile {
  const path = join(folder, name);
  const bytes = readBytes(path);
  const text = bytes.toString();
  const consequence = name === 'rotations.json' ? SET_ASIDE : NO_START;
  if (!isUtf8(bytes) || bytes.includes(0)) {
    const cause = `it is ${bytes.includes(0) ? 'UTF-16 or binary' : 'in another encoding'}; save it as UTF-8`;
    throw rejection(path, text, [{ offset: Math.max(0, text.indexOf('\uFFFD')), cause }], isUtf8(bytes) ? consequence : NO_START);
  }
  const errors: ParseError[] = [];
  const json = withJsonNumbers(text);
  const tree = parseTree(json, errors, { disallowComments: true });
  if (tree === undefined || errors.length > 0) {
    // Later syntax errors mostly follow from the first.
    const problems = errors.slice(0, 1).map((error) => syntaxProblem(text, error));
    throw rejection(path, text, problems, consequence);
  }
  const fields: unknown = JSON.parse(json);
  if (!isPlainObject(fields)) throw rejection(path, text, [{ offset: tree.offset, cause: 'the file: expected an object' }], NO_START);
  return { path, text, tree, fields };
}

function assertLoads(parsed: ReadonlyMap<FileName, ParsedFile>, files: WrittenFiles, { release, nodeKind, python }: Loader): void {
  const models = modelsOf(release);
  const installation = nodeKind === 'real' ? findInstallation(release, python) : undefined;
  const asksRelease = typeof installation === 'object';
  const rejected = asksRelease
    ? rejectionBy(
        installation,
        mapValues(Object.fromEntries(parsed), ({ text }) => text),
      )
    : null;
  for (const [name, file] of parsed) {
    const problems = problemsIn(name, files, models);
    if (rejected?.file === name) throw rejectionOfFields(file, problems, `${NO_START}. AISBF ${release} says "${rejected.message}"`);
    // The release is not asked about the cache, because it would connect to it.
    const unjudged = name === 'aisbf.json' ? cacheProblems(files, checkWith(models)) : [];
    const decisive = asksRelease ? unjudged : problems;
    if (decisive.length > 0) throw rejectionOfFields(file, decisive, NO_START);
  }
}

/**
 * Reads AISBF's 4 files from a folder, or from `.aisbf` in it. No other file is opened.
 * @throws LabConfigError if the release rejects one
 */
export function readFolder(given: string, loader: Loader): WrittenFiles {
  const folder = existsSync(join(given, 'providers.json')) ? given : join(given, '.aisbf');
  const names = FILE_NAMES.filter((name) => existsSync(join(folder, name)));
  if (!names.includes('providers.json')) {
    throw new LabUsageError(
      `Failed to read the configuration in ${given}: there is no providers.json. Please name the folder that holds AISBF's files.`,
    );
  }
  const parsed = new Map(names.map((name) => [name, parseFile(folder, name)]));
  const files = mapValues(Object.fromEntries(parsed), ({ fields }) => fields);
  assertLoads(parsed, files, loader);
  return files;
}
