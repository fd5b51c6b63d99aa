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

/** Returns the problems of this machine that would stop the commands. Every command package must export this hook; this one has no requirements. */
export const examine = async (): Promise<readonly Complaint[]> => [];
