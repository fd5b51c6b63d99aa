import type { Allowance } from './effect.js';
import { isExported } from './exported.js';
import { imitatedFile, type LabOrigin, labCommand } from './lab-origin.js';
import { shellQuote } from './shell-quote.js';

interface CommandTarget {
  readonly file?: string | undefined;
  readonly lab?: LabOrigin | undefined;
}

/**
 * Returns a command line for the cluster of a run. Without its file, a command from a run on staging would test production.
 * A lab that has ended is started again. A command that only reads records needs no lab, so its caller passes only `file`.
 * @param words are already quoted for the shell
 */
export function toolCommand({ file, lab }: CommandTarget, ...words: readonly string[]): string {
  if (lab?.endsWithCommand === true) return [labCommand(lab), ...words].join(' ');
  return ['aisbf-check', ...words, ...(file === undefined ? [] : ['--cluster', shellQuote(file)])].join(' ');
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
