import type { z } from 'zod';
import type { Path, PlainScalar } from '../../cluster-file/yaml-source.js';
import { missingValueError, toValidationErrors } from '../../cluster-file/zod-problems.js';
import { isMap } from '../../model/json-value.js';
import type { SourceLocation, SpecWarning } from '../../model/spec.js';
import { withAdvice } from './key-advice.js';
import type { SpecSource } from './spec-source.js';
import { type Bindings, fillText, fillValue } from './variables.js';

const NO_BINDINGS: Bindings = new Map();

function childOf(parent: unknown, key: string | number): unknown {
  if (Array.isArray(parent)) return parent[Number(key)];
  return isMap(parent) && Object.hasOwn(parent, key) ? parent[key] : undefined;
}

/**
 * A value in a spec file, with its position. Parsers report an error on the field and continue, so that the user sees all errors at once.
 */
export class Field {
  /**
   * @param value the value after its `{{variables}}` were replaced; undefined if the key is missing
   * @param written the value as it is written in the file
   * @param bindings the values of the variables, if the spec is parameterized
   * @param typedInVariable the typed form of a part of a variable's value, which is not written at this position
   */
  constructor(
    readonly source: SpecSource,
    readonly path: Path,
    readonly value: unknown,
    private readonly written: unknown = value,
    private readonly bindings: Bindings = NO_BINDINGS,
    private readonly typedInVariable?: unknown,
  ) {}

  get exists(): boolean {
    return this.value !== undefined;
  }

  get location(): SourceLocation {
    return this.source.locate(this.path);
  }

  /** False if the value comes from a variable. */
  get isWrittenHere(): boolean {
    return this.value === this.written && this.typedInVariable === undefined;
  }

  get plain(): PlainScalar | undefined {
    return this.source.yaml.plainAt(this.path);
  }

  /** The value with each number and boolean as the text that was typed, such as `007` or `True`. */
  get asTyped(): unknown {
    const { value, written, typedInVariable } = this;
    if (typedInVariable !== undefined) return typedInVariable;
    if (typeof written === 'string') return fillValue(written, this.bindings, 'asTyped');
    if (Array.isArray(value)) return this.items.map((item) => item.asTyped);
    if (isMap(value)) return Object.fromEntries(this.keys.map((key) => [key, this.get(key).asTyped]));
    return typeof value === 'number' || typeof value === 'boolean' ? (this.plain?.text ?? String(value)) : value;
  }

  get keys(): readonly string[] {
    return isMap(this.value) ? Object.keys(this.value) : [];
  }

  /** The items of a list. Any other value counts as a list of one. */
  get items(): readonly Field[] {
    if (Array.isArray(this.value)) return this.value.map((_item, index) => this.get(index));
    return this.exists ? [this] : [];
  }

  get(key: string | number): Field {
    const writtenKey = this.keyAsWritten(key);
    const [value, written] = [childOf(this.value, key), childOf(this.written, writtenKey)];
    const isInVariable = typeof this.written === 'string' || this.typedInVariable !== undefined;
    const typed = isInVariable ? childOf(this.asTyped, key) : undefined;
    return new Field(this.source, [...this.path, writtenKey], value, written, this.bindings, typed);
  }

  /** A key may contain variables too, such as `{{name}}`. Positions in the file can only be found by the key as it is written. */
  private keyAsWritten(key: string | number): string | number {
    if (this.bindings.size === 0 || !isMap(this.written)) return key;
    if (Object.hasOwn(this.written, key)) return key;
    return Object.keys(this.written).find((name) => fillText(name, this.bindings) === key) ?? key;
  }

  or(fallback: Field): Field {
    return this.exists || !fallback.exists ? this : fallback;
  }

  without(isDropped: (key: string) => boolean): Field {
    if (!isMap(this.value)) return this;
    const kept = Object.fromEntries(Object.entries(this.value).filter(([key]) => !isDropped(key)));
    const written = this.bindings.size === 0 ? kept : this.written;
    return new Field(this.source, this.path, kept, written, this.bindings);
  }

  filledWith(bindings: Bindings): Field {
    return bindings.size === 0 ? this : new Field(this.source, this.path, fillValue(this.written, bindings), this.written, bindings);
  }

  /** Returns a field at the same position that holds a text from elsewhere, with the variables of `each` filled in. */
  withText(text: string): Field {
    return new Field(this.source, this.path, fillText(text, this.bindings));
  }

  /** Reports a mistake in the value. It returns undefined, so that a parser can give up with `return field.fail(...)`. */
  fail(message: string): undefined {
    this.source.errors.push({ path: this.path, at: 'value', message });
  }

  failAsMissing(advice: string): undefined {
    this.source.errors.push(missingValueError(this.path, advice));
  }

  failKey(message: string): undefined {
    this.source.errors.push({ path: this.path, at: 'key', message });
  }

  warn(message: string): void {
    this.source.warnings.push({ path: this.path, at: 'key', message });
  }

  /** Warns that the spec may not test what its author meant. Every report shows this, and `--fail-on warning` fails. */
  warnAsUnclear(message: string): void {
    const { line, column } = this.location;
    this.warn(message);
    this.source.unclear.push({ line, column, message: `under "${this.path.findLast((key) => typeof key === 'string')}", ${message}` });
  }

  /** Like {@link warnAsUnclear}, for a message that names its own place in a file that the spec refers to. */
  warnOfFile(message: string, cause?: SpecWarning['cause']): void {
    const { line, column } = this.location;
    this.warn(message);
    this.source.unclear.push({ line, column, message, ...(cause && { cause }) });
  }

  /** Returns the value if it fits the schema. Otherwise it reports why not. */
  read<T>(schema: z.ZodType<T>): T | undefined {
    const parsed = schema.safeParse(this.value);
    if (parsed.success) return parsed.data;
    this.report(parsed.error.issues, schema);
    return undefined;
  }

  /** Reads a map whose keys are all optional. Invalid keys are reported and dropped, and the valid ones are returned. */
  readValidKeys<T>(schema: z.ZodType<T>): T | undefined {
    const parsed = schema.safeParse(this.value);
    if (parsed.success) return parsed.data;
    const { issues } = parsed.error;
    this.report(issues, schema);
    // An issue is either about the value below one key, or it lists unknown keys of this map.
    const keysOf = (issue: z.core.$ZodIssue) => issue.path[0] ?? (issue.code === 'unrecognized_keys' ? issue.keys : []);
    const invalid = new Set(issues.flatMap(keysOf));
    return schema.safeParse(this.without((key) => invalid.has(key)).value).data;
  }

  private report(issues: readonly z.core.$ZodIssue[], schema: z.ZodType): void {
    const isRoot = this.path.length === 0;
    for (const issue of issues) {
      for (const error of toValidationErrors([issue], schema, this.value, isRoot)) {
        const { path } = error.path.reduce<Field>((parent, key) => parent.get(key), this);
        this.source.errors.push({ ...error, path, message: withAdvice(error.message, issue, schema, String(path.at(-1))) });
      }
    }
  }
}
