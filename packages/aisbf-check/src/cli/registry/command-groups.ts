import type { Command } from 'commander';

/** The headings of `--help`, one for each job, with their commands in the order in which a new user needs them. */
const GROUPS: Readonly<Record<string, readonly string[]>> = {
  'Commands to gate a deployment:': ['init', 'doctor', 'gate'],
  'Commands for a nightly run:': ['nightly', 'history'],
  'Commands to find a bug and reproduce it locally:': ['diagnose', 'explain', 'reproduce', 'lab'],
};

export const OTHER_COMMANDS = 'Commands for other tasks:';

export function groupCommands(commands: readonly Command[]): readonly Command[] {
  const commandNamed = (name: string): Command | undefined => commands.find((command) => command.name() === name);
  const grouped = Object.entries(GROUPS)
    .flatMap(([heading, names]) => names.map((name) => commandNamed(name)?.helpGroup(heading)))
    .filter((command) => command !== undefined);
  const ungrouped = commands.filter((command) => !grouped.includes(command)).toSorted((a, b) => a.name().localeCompare(b.name(), 'en'));
  return [...grouped, ...ungrouped];
}
