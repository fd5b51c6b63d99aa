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

/** A cluster file needs a node. Nothing is sent to this one. */
const MINIMAL_ANSWERS: InitAnswers = { name: 'init', nodes: [{ id: 'node', url: 'http://node.invalid' }], routes: [] };

/** @param asAnswer puts the variable where the cluster file will have it, so that a wrong value is rejected at this prompt */
export async function askForVariable(
  { dialog, isSet, problemOf }: DialogContext,
  message: string,
  defaultName: string,
  earlierAnswer: string | undefined,
  asAnswer: (name: string) => Partial<InitAnswers>,
): Promise<string | undefined> {
  const proposed = earlierAnswer ?? (isSet(defaultName) ? defaultName : undefined);
  const initial = proposed === undefined ? {} : { initial: proposed };
  const valueProblem = (name: string) => (isSet(name) ? problemOf({ ...MINIMAL_ANSWERS, ...asAnswer(name) }) : undefined);
  const check = (text: string) => variableProblem(text) ?? valueProblem(text.trim());
  // The example is part of the question, because a name in the input field looks like the answer that Enter gives.
  const hint =
    proposed === undefined
      ? `Type its name, such as ${defaultName}. Enter alone means none.`
      : 'Enter takes the name below. Delete that name for none.';
  const name = await dialog.text({ message: `${message}\n   ${hint}`, ...initial, check });
  if (name === '') return undefined;
  if (!isSet(name)) dialog.say('info', `$${name} is not set here, so it is not tried now. Set it before you run a check.`);
  return name;
}
