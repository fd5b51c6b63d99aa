import { type Command, Help, type Option } from 'commander';

/** The headings in the help of `gate` and `diagnose`, each with its options in order. Any other option comes last. */
const GROUPS: Readonly<Record<string, readonly string[]>> = {
  'Usual options:': ['--allow', '--quick', '--cluster', '--plan', '--wait', '--junit', '--output'],
  'Which tests run:': ['--spec', '--tag', '--check', '--skip', '--node', '--route', '--identity'],
  'When the run fails or ends:': ['--fail-on', '--baseline', '--against', '--bail', '--first', '--timeout'],
  'Reports:': ['--all', '--json', '--summary', '--allure', '--report', '--timing', '--record'],
  'Several machines:': ['--shard', '--seed', '--vantage'],
};

const ORDER = Object.values(GROUPS).flat();

const positionOf = ({ long = '' }: Option): number => (ORDER.includes(long) ? ORDER.indexOf(long) : ORDER.length);

const headingOf = ({ long = '' }: Option): string =>
  Object.entries(GROUPS).find(([, options]) => options.includes(long))?.[0] ?? 'Other options:';

/** Lists the options of a run under headings in `--help`, with the usual ones first. */
export function withOptionGroups(command: Command): Command {
  const plainHelp = new Help();
  return command.configureHelp({
    visibleOptions: () =>
      plainHelp
        .visibleOptions(command)
        .toSorted((a, b) => positionOf(a) - positionOf(b))
        .map((option) => option.helpGroup(headingOf(option))),
    // Commander would order the headings as the options were defined.
    groupItems: (_defined, visible, getGroup) => plainHelp.groupItems([], visible, getGroup),
  });
}
