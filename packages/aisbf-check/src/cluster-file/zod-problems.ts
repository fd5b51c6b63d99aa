import { z } from 'zod';
import { didYouMean } from '../model/did-you-mean.js';
import type { Path } from './yaml-source.js';

/** A validation error that is located by its path in the file, and has no line and column yet. */
export interface ValidationError {
  readonly path: Path;
  readonly at: 'key' | 'value';
  readonly message: string;
  readonly isMissing?: true;
  readonly needsNoRepair?: true;
}

export const missingValueError = (path: Path, advice?: string): ValidationError => ({
  path,
  at: 'value',
  message: advice === undefined ? 'is missing' : `is missing: ${advice}`,
  isMissing: true,
});

/**
 * The messages never quote a value, because it may be a secret.
 * @param isWholeFile whether `value` is the whole file, so that a message about the top level may begin with "the file"
 */
export function toValidationErrors(
  issues: readonly z.core.$ZodIssue[],
  schema: z.ZodType,
  value: unknown,
  isWholeFile = true,
): readonly ValidationError[] {
  return issues.flatMap((issue) => translateIssue(issue, schema, value, isWholeFile));
}

function translateIssue(issue: z.core.$ZodIssue, schema: z.ZodType, value: unknown, isWholeFile: boolean): readonly ValidationError[] {
  const path = issue.path.filter((step) => typeof step !== 'symbol');
  switch (issue.code) {
    case 'unrecognized_keys': {
      const allowedKeys = keysOf(schemaAt(schema, path));
      return issue.keys.map((key) => ({
        path: [...path, key],
        at: 'key',
        message: key.includes(':')
          ? 'a space is missing after the colon'
          : `unknown key${didYouMean(key, allowedKeys) || suggestKeys(allowedKeys)}`,
      }));
    }
    case 'invalid_type': {
      const found = valueAt(value, path);
      if (found === undefined) return [missingValueError(path, `add ${describeType(issue.expected)}`)];
      const looksLikeKeyAndValue = typeof found === 'string' && /^\w+:[^\s/]/.test(found);
      const lacksSpace = issue.expected === 'object' && looksLikeKeyAndValue;
      const hint = lacksSpace ? ': a space is missing after the colon' : quotingHint(issue.expected, found);
      const prefix = isWholeFile && path.length === 0 ? 'the file ' : '';
      const message = `${prefix}must be ${describeType(issue.expected)}, not ${describeType(kindOf(found))}${hint}`;
      return [{ path, at: 'value', message }];
    }
    case 'invalid_value': {
      const found = valueAt(value, path);
      if (found === undefined) return [missingValueError(path, `add one of ${issue.values.join(', ')}`)];
      const guess = typeof found === 'string' ? didYouMean(found, issue.values.map(String)) : '';
      return [{ path, at: 'value', message: `must be one of ${issue.values.join(', ')}${guess}` }];
    }
    case 'invalid_union': {
      const found = valueAt(value, path);
      if (found === undefined) return [missingValueError(path)];
      const branchIssues = issuesOfMatchingBranch(issue.errors);
      if (branchIssues === undefined) return [{ path, at: 'value', message: `cannot be ${describeType(kindOf(found))}` }];
      return branchIssues.flatMap((inner) =>
        translateIssue({ ...inner, path: [...issue.path, ...inner.path] }, schema, value, isWholeFile),
      );
    }
    case 'custom':
      // A refinement sets the parameter `isMissing` if an empty value counts as none. Its message is then the advice.
      return [
        issue.params?.['isMissing'] === true ? missingValueError(path, issue.message) : { path, at: 'value', message: issue.message },
      ];
    default:
      return [{ path, at: 'value', message: issue.message }];
  }
}

/** In YAML, quotes often decide the type. */
function quotingHint(expected: string, found: unknown): string {
  if (expected === 'string' && (typeof found === 'number' || typeof found === 'boolean')) return '; put it in quotes';
  if (typeof found !== 'string') return '';
  const looksLikeUrl = /^(\w+:\/\/|\$\{\w*URL\})/.test(found);
  if (expected === 'object' && looksLikeUrl) return '; write { url: ADDRESS }';
  if (expected === 'number' && /^\d/.test(found)) return '; write digits only, without quotes, separators or a unit';
  return expected === 'boolean' && /^(true|false)$/.test(found) ? '; remove the quotes' : '';
}

/**
 * Returns the issues of the union's branch that has the same type as the value. For a union of a string and an object, an invalid object
 * then gets errors about its keys, instead of "expected string".
 */
function issuesOfMatchingBranch(issuesByBranch: readonly (readonly z.core.$ZodIssue[])[]): readonly z.core.$ZodIssue[] | undefined {
  const isWrongType = (issue: z.core.$ZodIssue): boolean => issue.code === 'invalid_type' && issue.path.length === 0;
  return issuesByBranch.find((branch) => !branch.some(isWrongType));
}

function valueAt(value: unknown, path: Path): unknown {
  let current = value;
  for (const step of path) {
    if (Array.isArray(current)) current = current[Number(step)];
    else if (typeof current === 'object' && current !== null) current = Object.entries(current).find(([key]) => key === String(step))?.[1];
    else return undefined;
  }
  return current;
}

function schemaAt(schema: z.core.$ZodType, path: Path): z.core.$ZodType | undefined {
  const [step, ...remainingPath] = path;
  const unwrapped = unwrap(schema);
  if (step === undefined) return unwrapped;
  if (unwrapped instanceof z.ZodArray) return schemaAt(unwrapped.element, remainingPath);
  if (unwrapped instanceof z.ZodRecord) return schemaAt(unwrapped.valueType, remainingPath);
  if (unwrapped instanceof z.ZodObject) {
    const inner: z.core.$ZodType | undefined = unwrapped.shape[String(step)];
    return inner === undefined ? undefined : schemaAt(inner, remainingPath);
  }
  return undefined;
}

function unwrap(schema: z.core.$ZodType): z.core.$ZodType {
  if (schema instanceof z.ZodPipe) return unwrap(schema.in);
  if (
    schema instanceof z.ZodOptional ||
    schema instanceof z.ZodExactOptional ||
    schema instanceof z.ZodDefault ||
    schema instanceof z.ZodPrefault
  ) {
    return unwrap(schema.unwrap());
  }
  if (schema instanceof z.ZodUnion) return schema.options.map(unwrap).find((option) => option instanceof z.ZodObject) ?? schema;
  return schema;
}

const keysOf = (schema: z.core.$ZodType | undefined): readonly string[] => (schema instanceof z.ZodObject ? Object.keys(schema.shape) : []);

const suggestKeys = (allowedKeys: readonly string[]): string => (allowedKeys.length === 0 ? '' : `; use one of ${allowedKeys.join(', ')}`);

function kindOf(value: unknown): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'array' : typeof value;
}

const TYPE_NAMES: Readonly<Record<string, string>> = {
  object: 'a map (key: value)',
  record: 'a map (key: value)',
  array: 'a list',
  string: 'a string',
  number: 'a number',
  int: 'a whole number',
  boolean: 'true or false',
  null: 'empty',
};

const describeType = (kind: string): string => TYPE_NAMES[kind] ?? kind;
