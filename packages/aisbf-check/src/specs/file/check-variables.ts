import type { Cluster } from '../../cluster-file/cluster.js';
import { didYouMean } from '../../model/did-you-mean.js';
import { usernameOf } from './cluster-names.js';
import type { Field } from './field.js';
import { RUN_VARIABLES, variablesIn } from './variables.js';

export interface VariableScope {
  readonly cluster: Cluster;
  /** The names of the tokens that the step runs with. */
  readonly identities: readonly string[];
  /** The variables that earlier steps have captured from their responses. */
  readonly captured: ReadonlySet<string>;
  /** The variables that any step of the spec captures. */
  readonly allCaptures: ReadonlySet<string>;
  /** The variables that the spec's `each` table defines. */
  readonly eachNames: readonly string[];
}

function variableProblem(name: string, { cluster, identities, captured, allCaptures, eachNames }: VariableScope): string | undefined {
  if (captured.has(name)) return undefined;
  if (allCaptures.has(name)) return `{{${name}}} is used before it is set; only a later step can use a capture`;
  if (name === 'username') {
    const identityWithoutUsername = identities.find((identity) => usernameOf(identity, cluster) === undefined);
    return identityWithoutUsername === undefined
      ? undefined
      : `{{username}} needs an identity with a username, and ${identityWithoutUsername} has none`;
  }
  if (name === 'cachePrefix' || name === 'responsePrefix') {
    return cluster.redis === undefined ? `{{${name}}} needs redis in the cluster file` : undefined;
  }
  if (RUN_VARIABLES.includes(name) || name === 'lbraces') return undefined;
  const availableNames = [...eachNames, ...captured, ...RUN_VARIABLES];
  return `unknown variable {{${name}}}${didYouMean(name, availableNames) || `; use one of ${availableNames.join(', ')}, or write {{lbraces}}${name}}} for that text`}`;
}

export function checkVariables(field: Field, scope: VariableScope): void {
  const problemsIn = (text: string): readonly string[] => variablesIn(text).flatMap((name) => variableProblem(name, scope) ?? []);
  if (typeof field.value === 'string') {
    for (const problem of problemsIn(field.value)) field.fail(problem);
    // For `{{user.name}}`, `variableWithField` is `user`.
    const variableWithField = /\{\{\s*(\w+)\.[\w.]+\s*\}\}/.exec(field.value)?.[1];
    if (variableWithField !== undefined && (scope.eachNames.includes(variableWithField) || scope.allCaptures.has(variableWithField))) {
      field.fail(`a variable has no fields; give each value of {{${variableWithField}}} a variable of its own`);
    }
    // A response shows a secret of the cluster file under its name, so an expectation may look for that name.
    const isExpectedSecret = (name: string): boolean => field.path.includes('expect') && JSON.stringify(scope.cluster).includes(name);
    const hasEnvironmentVariable = field.value.match(/\$\{[A-Z_][A-Z0-9_]*\}/g)?.some((name) => !isExpectedSecret(name));
    if (hasEnvironmentVariable) field.warnAsUnclear('environment variables are not expanded in specs, so this text is used as it is');
  } else if (Array.isArray(field.value)) {
    for (const item of field.items) checkVariables(item, scope);
  }
  for (const key of field.keys) {
    for (const problem of problemsIn(key)) field.get(key).failKey(problem);
    checkVariables(field.get(key), scope);
  }
}
