import type { Problem } from './problem.js';
import type { Path, YamlSource } from './yaml-source.js';
import type { ValidationError } from './zod-problems.js';

function formatStep(step: string | number, index: number): string {
  if (typeof step === 'number') return `[${step}]`;
  return index === 0 ? step : `.${step}`;
}

/**
 * Formats a path as `nodes[1].url`, and cuts it off at the first colon. YAML reads `token:abc` (without a space) as one key, so the
 * text after a colon may be a secret.
 */
const formatPath = (path: Path): string => path.map(formatStep).join('').replace(/:.*/s, '');

/** Removes duplicates, because two validation steps may report the same missing key. */
function distinct(problems: readonly Problem[]): Problem[] {
  const unique = new Map<string, Problem>();
  for (const problem of problems) {
    const key = JSON.stringify([problem.line, problem.column, problem.path, problem.message]);
    if (!unique.has(key)) unique.set(key, problem);
  }
  return [...unique.values()];
}

export function locateProblems(source: YamlSource, errors: readonly ValidationError[]): readonly Problem[] {
  const located = errors.map(({ at, path, ...description }): Problem => {
    const position = at === 'key' ? source.keyAt(path) : source.valueAt(path);
    return { ...position, path: formatPath(path), ...description };
  });
  return distinct([...source.problems, ...located]).sort((a, b) => a.line - b.line || a.column - b.column);
}
