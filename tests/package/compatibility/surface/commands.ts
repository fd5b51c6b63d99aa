import assert from 'node:assert';
import { execa } from 'execa';
import type { CommandOutput } from '../../../cli/command-line.js';

/** One command as its help shows it. */
export interface Command {
  readonly usage: string;
  /** Maps each option, such as `-o, --output <form>`, to the values that it accepts. An empty list means any value. */
  readonly options: Readonly<Record<string, readonly string[]>>;
}

/** Runs a program with these arguments. */
export type Program = (words: readonly string[]) => Promise<CommandOutput>;

export const asProcess =
  (file: string): Program =>
  async (words) => {
    const { exitCode, stdout, stderr } = await execa(process.execPath, [file, ...words], { env: { NO_COLOR: '1' }, reject: false });
    return { exitCode, stdout, stderr };
  };

/** Parses the rows of the help sections whose title begins with the pattern `heading`, as pairs of term and description. */
function rowsOf(text: string, heading: string): readonly (readonly [string, string])[] {
  const block = text
    .split(new RegExp(`\n${heading}(?: [a-z ]+)?:\n`))
    .slice(1)
    .map((rest) => rest.split('\n\n')[0])
    .join('\n');
  const rows = block.split(/\n(?= {2}\S)/).filter((row) => row.trim() !== '');
  return rows.map((row) => {
    const [term = '', ...rest] = row.trim().split(/ {2,}/);
    return [term, rest.join(' ').replace(/\s+/g, ' ')];
  });
}

const choicesOf = (description: string): readonly string[] =>
  [...(/\(choices: ([^)]*?)(, default: [^)]*)?\)/.exec(description)?.[1] ?? '').matchAll(/"([^"]*)"/g)].map(([, value = '']) => value);

/** Returns a program's commands with their options, keyed by the full command name, such as `aisbf-check contract verify`. */
export async function commandsOf(program: Program, words: readonly string[] = []): Promise<Readonly<Record<string, Command>>> {
  const { exitCode, stdout: text, stderr } = await program([...words, '--help']);
  assert.equal(exitCode, 0, stderr);
  const usage = /^Usage: ([\s\S]*?)\n\n/.exec(text)?.[1]?.replace(/\s+/g, ' ') ?? '';
  // Some commands group their options under titles of their own.
  const optionRows = rowsOf(text, '[A-Z].*').filter(([term]) => term.startsWith('-'));
  const options = Object.fromEntries(optionRows.map(([term, description]) => [term, choicesOf(description)]));
  const children = rowsOf(text, 'Commands')
    .map(([term]) => term.split(' ')[0] ?? '')
    .filter((name) => name !== 'help');
  const commands: Record<string, Command> = { [usage.split(' [')[0]?.split(' <')[0] ?? '']: { usage, options } };
  for (const name of children) Object.assign(commands, await commandsOf(program, [...words, name]));
  return commands;
}
