import type { Command, Option } from 'commander';
import { outputFormats } from '../options/report-options.js';

export interface WordSources {
  readonly checks: () => Promise<readonly string[]>;
  readonly pages: () => Promise<readonly string[]>;
  readonly names: (kind: 'nodes' | 'routes' | 'identities') => Promise<readonly string[]>;
  readonly shells: readonly string[];
}

const SECTION_BY_OPTION: Readonly<Record<string, 'nodes' | 'routes' | 'identities'>> = {
  node: 'nodes',
  route: 'routes',
  identity: 'identities',
};

async function optionValues(command: Command, option: Option, sources: WordSources): Promise<readonly string[]> {
  if (option.argChoices !== undefined) return option.argChoices;
  const name = option.attributeName();
  // In the `lab` command, such an option does not take ids from the cluster file.
  const section = command.name() === 'lab' ? undefined : SECTION_BY_OPTION[name];
  if (section !== undefined) return sources.names(section);
  if (name === 'check' || name === 'skip') return sources.checks();
  if (name === 'report') return outputFormats;
  return name === 'allow' ? ['spends', 'mutates', 'harm'] : [];
}

function completeListItem(current: string, words: readonly string[]): readonly string[] {
  const before = current.slice(0, current.lastIndexOf(',') + 1);
  const taken = new Set(before.split(','));
  return words.filter((word) => !taken.has(word)).map((word) => `${before}${word}`);
}

async function candidatesFor(program: Command, words: readonly string[], sources: WordSources): Promise<readonly string[]> {
  const current = words.at(-1) ?? '';
  const commandName = words.slice(0, -1).find((word) => !word.startsWith('-'));
  if (commandName === undefined) {
    const commands = program.commands.map((command) => command.name()).filter((command) => command !== 'complete');
    return current.startsWith('-') ? program.options.flatMap(({ long }) => long ?? []) : [...commands, 'help'];
  }
  const command = program.commands.find((one) => one.name() === commandName);
  if (command === undefined) return commandName === 'help' ? program.commands.map((one) => one.name()) : [];
  const previousWord = words.at(-2);
  const option = command.options.find(({ long, short }) => [long, short].includes(previousWord));
  const takesValue = option !== undefined && (option.required || option.optional);
  if (takesValue) return completeListItem(current, await optionValues(command, option, sources));
  if (current.startsWith('-')) return [...command.options.flatMap(({ long }) => long ?? []), '--help'];
  if (commandName === 'explain') return sources.pages();
  return commandName === 'completion' ? sources.shells : [];
}

/** If there are no completions, the shell completes file names. */
export async function complete(program: Command, words: readonly string[], sources: WordSources): Promise<readonly string[]> {
  const current = words.at(-1) ?? '';
  const candidates = await candidatesFor(program, words, sources);
  return [...new Set(candidates)].filter((word) => word.startsWith(current)).sort();
}
