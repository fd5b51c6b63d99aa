import { commandSpecOf } from './command-probe.js';
import type { Allowance } from './effect.js';
import { isExported } from './exported.js';
import { imitatedFile, type LabOrigin, labCommand } from './lab-origin.js';
import { shellQuote } from './shell-quote.js';
import type { Spec } from './spec.js';

interface CommandTarget {
  readonly file?: string | undefined;
  readonly lab?: LabOrigin | undefined;
  readonly specs?: readonly Spec[] | undefined;
  readonly identities?: readonly { readonly kind: string }[];
}

/** Returns the end of a line that runs the user's command again. A record does not hold its words. */
export function testCommandWords(cluster: CommandTarget, subcommand: string): readonly string[] {
  const spec = commandSpecOf(cluster);
  if (spec === undefined) return [];
  const users = cluster.identities?.filter(({ kind }) => kind === 'user');
  // `replay` takes the identity from the record.
  const identity = subcommand === 'replay' || users?.length === 1 ? [] : ['--identity', shellQuote(spec.identities.join())];
  return [...identity, ...(spec.mayForwardToken ? ['--may-forward-token'] : []), '-- YOUR COMMAND'];
}

/** A filter would leave the command out. */
const FILTERS = ['--check', '--spec', '--identity'];

/**
 * Returns a command line for the cluster of a run. Without its file, a command from a run on staging would test production.
 * A lab that has ended is started again. A command that only reads records needs no lab, so its caller passes only `file`.
 * @param words are already quoted for the shell
 */
export function toolCommand(cluster: CommandTarget, ...words: readonly string[]): string {
  const { file, lab } = cluster;
  const [subcommand = ''] = words[0]?.split(' ', 1) ?? [];
  const runsTests = ['gate', 'diagnose', 'replay'].includes(subcommand) && !words.some((word) => FILTERS.includes(word));
  const last = runsTests ? testCommandWords(cluster, subcommand) : [];
  if (lab?.endsWithCommand === true) return [labCommand(lab), ...words, ...last].join(' ');
  return ['aisbf-check', ...words, ...(file === undefined ? [] : ['--cluster', shellQuote(file)]), ...last].join(' ');
}

export const allowOption = (allow: readonly Allowance[]): readonly string[] =>
  allow.length === 0 ? [] : ['--allow', shellQuote(allow.join(','))];

interface Permitted {
  readonly allow: readonly Allowance[];
  readonly nodes?: readonly { readonly url: string }[];
}

/** The reader of an export has another cluster, for which nobody has accepted `harm`. */
export const repeatablePermissions = (cluster: Permitted): readonly Allowance[] =>
  isExported(cluster) ? cluster.allow.filter((effect) => effect !== 'harm') : cluster.allow;

/**
 * Returns the option with which a command gets the permissions of a run. A lab's own cluster file grants them, so that they stay behind if
 * the command is pasted elsewhere. Only a lab without the user's file may lack `harm`.
 */
export function permissionsOfRun(cluster: CommandTarget & Permitted): readonly string[] {
  const { allow, lab } = cluster;
  if (lab === undefined) return allowOption(repeatablePermissions(cluster));
  const needsHarm = lab.endsWithCommand === true && imitatedFile(lab) === undefined && allow.includes('harm');
  return allowOption(needsHarm ? ['harm'] : []);
}
