import { isUtf8 } from 'node:buffer';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { lowerCase } from 'es-toolkit';
import { findNodeAtLocation, type Node, type ParseError, parseTree, printParseErrorCode } from 'jsonc-parser';
import { z } from 'zod';
import { LabConfigError, LabUsageError } from '../errors.js';
import { autoselectsSchema, providersSchema, rotationsSchema, settingsSchema, type WrittenFiles } from './file-schemas.js';

const MAX_FILE_MB = 16;
const MAX_PROBLEMS_SHOWN = 10;
const NO_START = 'A node does not start with this file';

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

function schemaProblem(tree: Node, { path, message }: z.core.$ZodIssue): Problem {
  const keys = path.filter((key) => typeof key !== 'symbol');
  const value = findNodeAtLocation(tree, keys);
  const field = z.core.toDotPath(keys) || 'the file';
  if (value !== undefined) return { offset: value.offset, cause: `${field}: ${message}` };
  return { offset: findNodeAtLocation(tree, keys.slice(0, -1))?.offset ?? 0, cause: `${field} is missing` };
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

function readFile<T>(path: string, schema: z.ZodType<T>, consequences = { syntax: NO_START, field: NO_START }): T | undefined {
  if (!existsSync(path)) return undefined;
  const bytes = readBytes(path);
  const text = bytes.toString();
  if (!isUtf8(bytes) || bytes.includes(0)) {
    const cause = `it is ${bytes.includes(0) ? 'UTF-16 or binary' : 'in another encoding'}; save it as UTF-8`;
    throw rejection(path, text, [{ offset: Math.max(0, text.indexOf('\uFFFD')), cause }], NO_START);
  }
  const errors: ParseError[] = [];
  const tree = parseTree(text, errors, { disallowComments: true });
  if (tree === undefined || errors.length > 0) {
    // Later syntax errors mostly follow from the first.
    const problems = errors.slice(0, 1).map((error) => syntaxProblem(text, error));
    throw rejection(path, text, problems, consequences.syntax);
  }
  const parsed = schema.safeParse(JSON.parse(text));
  if (parsed.success) return parsed.data;
  const problems = parsed.error.issues.map((issue) => schemaProblem(tree, issue));
  throw rejection(path, text, problems, consequences.field);
}

/**
 * Reads AISBF's 4 files from a folder, or from `.aisbf` in it. No other file is opened.
 * @throws LabConfigError if a released node would reject one
 */
export function readFolder(given: string): WrittenFiles {
  const folder = existsSync(join(given, 'providers.json')) ? given : join(given, '.aisbf');
  const providers = readFile(join(folder, 'providers.json'), providersSchema)?.providers;
  if (providers === undefined) {
    throw new LabUsageError(
      `Failed to read the configuration in ${given}: there is no providers.json. Please name the folder that holds AISBF's files.`,
    );
  }
  return {
    providers,
    rotations: readFile(join(folder, 'rotations.json'), rotationsSchema, {
      syntax: 'A node sets this file aside and starts without any rotation',
      field: `${NO_START}, or fails the chats of that rotation`,
    }),
    autoselects: readFile(join(folder, 'autoselect.json'), autoselectsSchema),
    settings: readFile(join(folder, 'aisbf.json'), settingsSchema),
  };
}
