import type { Cluster } from '../../cluster-file/cluster.js';
import { cooldownWarningOf, nodesWithCountedFailures } from '../../diagnose/phrases/safe-commands.js';
import type { Assessment } from '../../report/assessment.js';
import { terminalText } from '../../report/terminal-text.js';
import type { Io } from '../process/io.js';

/** Some CI systems give a job a terminal at which nobody sits. */
const isAttended = ({ stdout, stderr, env }: Io): boolean =>
  stdout.isTTY === true && stderr.isTTY === true && process.stdin.isTTY && !env['CI'];

/** Repeats the record's warning of a cooldown, because no request shows a node's count of failures. Returns false if the user says that the risk remains. */
export async function confirmRestart({ view, document }: Assessment, { allow }: Cluster, io: Io): Promise<boolean> {
  const warning = cooldownWarningOf(view, document.findings);
  if (warning === undefined || !allow.includes('spends')) return true;
  io.stderr.write(terminalText(`The record warns: ${warning}\n`));
  if (!isAttended(io)) return true;
  const { confirm } = await import('@clack/prompts');
  const question = nodesWithCountedFailures(view, document.findings).others.length === 0 ? 'Have you done that?' : 'Has that happened?';
  return (await confirm({ message: `${question} (CI=1 skips this prompt)`, initialValue: false, output: process.stderr })) === true;
}
