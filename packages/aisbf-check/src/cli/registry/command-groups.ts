import type { Command } from 'commander';

/** The headings of `--help`, with their commands in the order in which a new user needs them. */
const GROUPS: Readonly<Record<string, readonly string[]>> = {
  'Commands to start with:': ['init', 'doctor', 'diagnose'],
  'Commands for pipelines and monitoring:': ['gate', 'nightly', 'watch', 'history', 'fleet'],
  'Commands for run records:': ['judge', 'changes', 'compare', 'replay', 'merge', 'export'],
  'Commands for a cluster on this machine:': ['lab', 'reproduce', 'score'],
};

/** The heading for all commands that are in no group. */
export const OTHER_COMMANDS = 'Commands for reference:';

/** Sorts the commands for `--help`, and assigns each one its heading. */
export function groupCommands(commands: readonly Command[]): readonly Command[] {
  const listed = Object.entries(GROUPS).flatMap(([heading, names]) =>
    names.flatMap((name) => commands.find((command) => command.name() === name)?.helpGroup(heading) ?? []),
  );
  return [...listed, ...commands.filter((command) => !listed.includes(command))];
}
