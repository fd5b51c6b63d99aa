import type { Problem } from './problem.js';
import type { Path, YamlSource } from './yaml-source.js';
import type { ValidationError } from './zod-problems.js';

/** Formats a path as `nodes[1].url`. It drops anything after a colon: if the space there is missing, the key includes the value, which may be a secret. */
const formatPath = ({ path }: { readonly path: Path }): string =>
  path
    .map((step, index) => (typeof step === 'number' ? `[${step}]` : index === 0 ? step : `.${step}`))
    .join('')
    .replace(/:.*/s, '');

/** Removes duplicates, because both the schema and the cross-checks may report the same missing key. */
function distinct(problems: readonly Problem[]): Problem[] {
  const unique = new Map<string, Problem>();
  for (const problem of problems) {
    const key = JSON.stringify([problem.line, problem.column, problem.path, problem.message]);
    if (!unique.has(key)) unique.set(key, problem);
  }
  return [...unique.values()];
}

/** Gives each validation error its line and column, and returns them together with the YAML errors, in the order of the file. */
export function problemsIn(source: YamlSource, findings: readonly ValidationError[]): readonly Problem[] {
  const located = findings.map((finding): Problem => {
    const position = finding.at === 'key' ? source.keyAt(finding.path) : source.valueAt(finding.path);
    return { ...position, path: formatPath(finding), message: finding.message };
  });
  return distinct([...source.problems, ...located]).sort((a, b) => a.line - b.line || a.column - b.column);
}
