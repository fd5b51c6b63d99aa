import type { CommandKit, Complaint } from 'aisbf-check/commands';
import type { Command } from 'commander';
import { fleetCommand } from './fleet.js';
import { historyCommand } from './history.js';
import { nightlyCommand } from './nightly.js';
import { watchCommand } from './watch.js';

export const commands = (kit: CommandKit): readonly Command[] => [
  fleetCommand(kit),
  historyCommand(kit),
  nightlyCommand(kit),
  watchCommand(kit),
];

export const examine = async (): Promise<readonly Complaint[]> => [];
