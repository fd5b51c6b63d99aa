import type { Command } from 'commander';

/** The headings of `--help`, with their commands in the order in which a new user needs them. */
const GROUPS: Readonly<Record<string, readonly string[]>> = {
  'Commands to start with:': ['init', 'doctor', 'diagnose'],
  'Commands for pipelines and monitoring:': ['gate', 'nightly', 'watch', 'history', 'fleet'],
  'Commands for run records:': ['judge', 'changes', 'compare', 'replay', 'merge', 'export'],
  'Commands for a cluster on this machine:': ['lab', 'drill', 'reproduce', 'score'],
};

export const OTHER_COMMANDS = 'Commands for reference:';

export function groupCommands(commands: readonly Command[]): readonly Command[] {
  const commandNamed = (name: string): Command | undefined => commands.find((command) => command.name() === name);
  const grouped = Object.entries(GROUPS)
    .flatMap(([heading, names]) => names.map((name) => commandNamed(name)?.helpGroup(heading)))
    .filter((command) => command !== undefined);
  const ungrouped = commands.filter((command) => !grouped.includes(command));
  return [...grouped, ...ungrouped];
}
