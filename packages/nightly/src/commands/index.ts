import type { CommandKit, Complaint } from 'aisbf-check/commands';
import type { Command } from 'commander';
import { fleetCommand } from './fleet.js';
import { historyCommand } from './history.js';
import { nightlyCommand } from './nightly.js';
import { watchCommand } from './watch.js';

/** The commands that this package adds to `aisbf-check`. */
export const commands = (kit: CommandKit): readonly Command[] => [
  fleetCommand(kit),
  historyCommand(kit),
  nightlyCommand(kit),
  watchCommand(kit),
];

/** Every package of commands exports this hook to report what the machine lacks. This package needs nothing. */
export const examine = async (): Promise<readonly Complaint[]> => [];
