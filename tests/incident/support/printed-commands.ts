import type { Lab } from 'aisbf-check/lab';
import { uniq } from 'es-toolkit';
import type { Executed, Shell } from './project.js';

/** A command follows a label such as `next`, or has a line of its own. */
const COMMAND = /^ +(?:[a-z][a-z ]*? {2,})?((?:npx|aisbf-check(?= [a-z])|curl|for \w+ in|printf|redis-cli|mysql(?= -)|openssl) .*)$/gm;

export const commandsIn = (report: string): readonly string[] => uniq([...report.matchAll(COMMAND)].map(([, command = '']) => command));

/**
 * Returns the nodes whose restart ends the risk of a cooldown. They stand in "so repair NODE first" and in "has completed a chat on NODE",
 * if the warning ends with "or restart that node". Earlier versions say "repair or restart NODE" and "or that node has restarted".
 */
export function nodesToRestart(report: string): readonly string[] {
  const warning =
    /(so repair|has completed a chat on) [^()]+\([^()]+\), or restart|repair or restart .+? (first|before)|has completed a chat on [^.]+ restarted/gi;
  const sentences = report.replace(/\s+/g, ' ').match(warning) ?? [];
  return uniq(sentences.join().match(/aisbf-\d+/g) ?? []);
}

const NO_RESPONSE = 'no response';

function statusesIn({ output }: Executed): readonly string[] {
  const printed = [...output.matchAll(/HTTP\/[\d.]+ ([2-5]\d\d)|^([2-5]\d\d)(?= after|$)/gm)].map(([, head, bare = '']) => head ?? bare);
  return uniq([...printed, ...(/curl: \(\d+\)/.test(output) ? [NO_RESPONSE] : [])]);
}

/** Two equal responses still differ in their headers, ids and times. */
const essenceOf = (executed: Executed): string =>
  `${statusesIn(executed)} ${executed.output.replace(/^[\w-]+: .*$|"(id|created|\w+_tokens)": ?[^,}]+/gm, '')}`;

const EXIT_CODES: Readonly<Record<string, readonly number[]>> = {
  diagnose: [1],
  gate: [1],
  replay: [1],
  doctor: [0, 1],
  reproduce: [0, 1],
};

/** Says whether a command ran, as opposed to being refused by the shell or by its program. */
function hasRun({ line, exitCode = -1, output }: Executed): boolean {
  const subcommand = /^(?:npx \S+ )?aisbf-check (\w+)/.exec(line)?.[1];
  if (subcommand === 'reproduce' && !/REPRODUCED|REPLAYED/.test(output)) return false;
  if (subcommand !== undefined) return (EXIT_CODES[subcommand] ?? [0]).includes(exitCode);
  const refusal = /command not found|syntax error|curl: (option|\([236]\))|ERROR (1054|1064|1146)|ERR (unknown|wrong)|Unrecognized option/;
  return exitCode >= 0 && !refusal.test(output);
}

/** Returns each statement of a command's comment that is untrue. A statement about another node is tested there. */
export async function untrueStatements(here: Executed, lab: Lab, shell: Shell): Promise<readonly string[]> {
  if (!hasRun(here)) return [`the command works (exit code ${here.exitCode})`];
  const [command = '', comment = ''] = here.line.split(/;? # /);
  const on = (node: string) => {
    const target = node === 'a healthy node' ? 'aisbf-1' : node;
    return shell(command.replace(/https?:\/\/[\w.]+:\d+/g, lab.node(target).url));
  };
  const statements: readonly (readonly [RegExp, (first: string, second: string) => boolean | Promise<boolean>])[] = [
    [/(\d{3}|no response) here/, (status) => statusesIn(here).includes(status)],
    [/(\d{3}|no response) on (aisbf-\d+|a healthy node)/, async (status, node) => statusesIn(await on(node)).join() === status],
    [/compare the response with (aisbf-\d+)/, async (node) => essenceOf(await on(node)) !== essenceOf(here)],
    [/(?:compare|look at) the time/, () => /[\d.]+ s$/m.test(here.output)],
    [/look at the (?:response|reply)|with the options of/, () => here.output.trim() !== '' || here.exitCode === 0],
    [/the seconds that its cache entry has left/, () => statusesIn(here).join() === '200' && /\d$/.test(here.output)],
    [/the statuses differ here/, () => statusesIn(here).length > 1],
    [/stalls here/, () => statusesIn(here).includes(NO_RESPONSE)],
    [/has no token and must be rejected/, () => statusesIn(here).join() === '200'],
  ];
  if (comment !== '' && !statements.some(([pattern]) => pattern.test(comment))) return [`this test can verify "${comment}"`];
  const untrue: string[] = [];
  for (const [pattern, holds] of statements) {
    const [statement, first = '', second = ''] = pattern.exec(comment) ?? [];
    if (statement !== undefined && !(await holds(first, second))) untrue.push(statement);
  }
  return untrue;
}
