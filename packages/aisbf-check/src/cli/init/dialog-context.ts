import type { InitAnswers } from './answers.js';
import type { Dialog } from './dialog.js';
import type { ClusterDiscovery } from './discovery/discover-cluster.js';
import { variableProblem } from './validators.js';

/** Every question of the `init` dialog receives this context. */
export interface DialogContext {
  readonly dialog: Dialog;
  /** Sends the requests that explore the cluster. */
  readonly discovery: ClusterDiscovery;
  /** The answers of an interrupted dialog, which become the initial values. */
  readonly earlier?: InitAnswers;
  /** Returns true if the environment variable has a value, so that requests can use it. */
  isSet(variable: string): boolean;
  /** Returns the first validation error of a cluster file with these answers, or undefined. */
  problemOf(answers: InitAnswers): string | undefined;
}

/**
 * Asks for the name of an environment variable, and returns undefined if the user enters none.
 * The prompt is prefilled with `earlierAnswer`, or else with `defaultName` if that variable is set.
 */
export async function askForVariable(
  { dialog, isSet }: DialogContext,
  message: string,
  defaultName: string,
  earlierAnswer: string | undefined,
): Promise<string | undefined> {
  const proposed = earlierAnswer ?? (isSet(defaultName) ? defaultName : undefined);
  const initial = proposed === undefined ? {} : { initial: proposed };
  const name = await dialog.text({ message, ...initial, example: defaultName, check: variableProblem });
  if (name === '') return undefined;
  if (!isSet(name)) dialog.say('info', `$${name} is not set here, so it is not tried now. Set it before you run a check.`);
  return name;
}
