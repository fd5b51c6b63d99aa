import { createContext, Script } from 'node:vm';
import { once } from 'es-toolkit';

// A regular expression can backtrack for years, and neither a timer nor a signal handler runs meanwhile. Only `vm` can stop it.

const LIMIT_MS = 1_000;
/** A pattern that has exceeded the limit gets less time from then on, so that hundreds of tests do not take a second each. */
const LIMIT_AFTER_TIMEOUT_MS = 20;

export class SlowPatternError extends Error {
  constructor(subject: string, options: ErrorOptions) {
    super(
      `Failed to apply ${subject}: it needs more than ${LIMIT_MS / 1000} s. Please simplify it; a repetition inside a repetition, such as (a+)+, is the usual cause.`,
      options,
    );
  }
}

const sandbox = once(() => ({ script: new Script('work()'), context: createContext() }));
const slowSubjects = new Set<string>();

const isTimeout = (error: unknown): boolean =>
  typeof error === 'object' && error !== null && 'code' in error && error.code === 'ERR_SCRIPT_EXECUTION_TIMEOUT';

/**
 * Runs a function that has no side effects. If a busy machine gave it less processor time than the limit, it gets a second, longer try.
 * @throws {SlowPatternError}
 */
export function withinPatternLimit<T>(subject: string, work: () => T): T {
  const { script, context } = sandbox();
  const limitMs = slowSubjects.has(subject) ? LIMIT_AFTER_TIMEOUT_MS : LIMIT_MS;
  for (let isLastTry = false; ; isLastTry = true) {
    const timeout = limitMs * (isLastTry ? 4 : 1.25);
    const before = process.cpuUsage();
    try {
      return script.runInContext(Object.assign(context, { work }), { timeout });
    } catch (cause) {
      if (!isTimeout(cause)) throw cause;
      const { user, system } = process.cpuUsage(before);
      if (isLastTry || (user + system) / 1000 >= limitMs) {
        slowSubjects.add(subject);
        throw new SlowPatternError(subject, { cause });
      }
    }
  }
}

export function orSlowPattern<T>(work: () => T): T | SlowPatternError {
  try {
    return work();
  } catch (error) {
    if (error instanceof SlowPatternError) return error;
    throw error;
  }
}

/** In double quotes, YAML and JSON turn `\b` into a backspace. In a pattern, its author means a word boundary. */
export const patternSource = (pattern: string): string => pattern.replaceAll('\b', String.raw`\b`);

/**
 * Returns the first match in each text.
 * @throws {SlowPatternError}
 */
export function matchEach(pattern: string, texts: readonly string[], ignoreCase = false): readonly (RegExpExecArray | null)[] {
  const expression = new RegExp(patternSource(pattern), ignoreCase ? 'i' : '');
  return withinPatternLimit(`the regular expression ${expression}`, () => texts.map((text) => expression.exec(text)));
}

/** Returns advice if JavaScript reads a pattern as plain text where its author probably meant syntax. */
export function patternAdvice(pattern: string): string | undefined {
  const [, inner, flags = ''] = /^\/(.+)\/([gimsu]*)$/s.exec(patternSource(pattern)) ?? [];
  if (inner !== undefined) {
    const ignoreCase = flags.includes('i') ? ', ignoreCase: true' : '';
    return `the slashes count as part of the pattern; write { matches: '${inner}'${ignoreCase} }, or [/] for a first slash that is meant`;
  }
  const [foreign] = /\\[AZz]|\\[pP]\{\w+\}|\[:[a-z]+:\]/.exec(pattern.replaceAll('\\\\', '')) ?? [];
  if (foreign !== undefined) return `${foreign} is read as plain letters; write ^, $ or a class such as [a-z]`;
  const [doubled] = /(?<!\\)\\\\[bdsw]/.exec(pattern) ?? [];
  return doubled && `${doubled} looks for a backslash; outside double quotes, write ${doubled.slice(1)}, or [\\\\] for a backslash`;
}
