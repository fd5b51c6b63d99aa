import type { CommandKit, Complaint } from 'aisbf-check/commands';
import type { Cluster } from 'aisbf-check/runs';
import type { Command } from 'commander';
import { mailComplaints } from '../alerts/channels/mail-addresses.js';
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

export const examine = (cluster?: Cluster): Promise<readonly Complaint[]> => mailComplaints(cluster?.notify);
