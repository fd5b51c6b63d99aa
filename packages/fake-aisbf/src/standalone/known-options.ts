import { closest } from 'fastest-levenshtein';
import type { FakeAisbfOptions } from './fake-aisbf.js';

const OPTION_NAMES = Object.keys({
  port: true,
  release: true,
  contract: true,
  models: true,
  config: true,
  home: true,
  user: true,
  cooldownSeconds: true,
  requestsPerMinute: true,
  responseCache: true,
  retryDelays: true,
  log: true,
} satisfies Record<keyof FakeAisbfOptions, true>);

/** Vitest checks no types, so a test with a misspelt option would otherwise pass on the wrong node. */
export function assertKnownOptions(options: FakeAisbfOptions, extraNames: readonly string[] = []): void {
  const names = [...OPTION_NAMES, ...extraNames];
  const unknown = Object.keys(options).find((name) => !names.includes(name));
  if (unknown === undefined) return;
  throw new Error(
    `Failed to start the fake node: it has no option ${unknown}. Did you mean ${closest(unknown, names)}? Please use one of ${names.join(', ')}.`,
  );
}
