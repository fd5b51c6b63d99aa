import type { ScriptRule } from './script.js';

export interface ConfiguredNames {
  /** The ids of the rotations and autoselects. */
  readonly routes: readonly string[];
  /** The models that providers are configured to receive. One of them may be named like a route. */
  readonly models: readonly string[];
}

const ROUTE_PREFIX = /^(rotations?|autoselect(ions)?|user-(rotation|autoselect|provider))[/:]/;

/** Explains each rule that waits for the name of a route. A node replaces that name before it calls a provider. */
export function routeRuleProblems(script: readonly ScriptRule[], { routes, models }: ConfiguredNames): readonly string[] {
  const isRoute = (name: string): boolean => !models.includes(name) && (ROUTE_PREFIX.test(name) || routes.includes(name));
  return script
    .flatMap(({ when }) => when?.model ?? [])
    .filter(isRoute)
    .map(
      (route) =>
        `the rule for the model ${route} can never match, because providers do not receive the name of a route. Please name the provider or the model that the route calls, or use contains.`,
    );
}
