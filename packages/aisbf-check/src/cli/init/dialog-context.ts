import type { InitAnswers } from './answers.js';
import type { Dialog } from './dialog.js';
import type { ClusterDiscovery } from './discovery/discover-cluster.js';
import { variableProblem } from './validators.js';

export interface DialogContext {
  readonly dialog: Dialog;
  readonly discovery: ClusterDiscovery;
  /** The answers of an interrupted dialog, which become the initial values. */
  readonly earlierAnswers?: InitAnswers;
  isSet(variable: string): boolean;
  problemOf(answers: InitAnswers): string | undefined;
}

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
