import { execFileSync } from 'node:child_process';

/** One command as its help shows it. */
export interface Command {
  readonly usage: string;
  /** Maps each option, such as `-o, --output <form>`, to the values that it accepts. An empty list means any value. */
  readonly options: Readonly<Record<string, readonly string[]>>;
}

const help = (program: string, words: readonly string[]): string =>
  execFileSync(process.execPath, [program, ...words, '--help'], { encoding: 'utf8', env: { ...process.env, NO_COLOR: '1' } });

/** Parses the rows of the help sections whose title begins with `heading`, as pairs of term and description. */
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
export function commandsOf(program: string, words: readonly string[] = []): Readonly<Record<string, Command>> {
  const text = help(program, words);
  const usage = /^Usage: ([\s\S]*?)\n\n/.exec(text)?.[1]?.replace(/\s+/g, ' ') ?? '';
  const options = Object.fromEntries(rowsOf(text, 'Options').map(([term, description]) => [term, choicesOf(description)]));
  const children = rowsOf(text, 'Commands')
    .map(([term]) => term.split(' ')[0] ?? '')
    .filter((name) => name !== 'help');
  return Object.assign(
    { [usage.split(' [')[0]?.split(' <')[0] ?? '']: { usage, options } },
    ...children.map((name) => commandsOf(program, [...words, name])),
  );
}
