import assert from 'node:assert';
import type { Command, Program } from '../surface/commands.js';

const flagsOf = (term: string): readonly string[] => term.split(/[ ,]+/).filter((word) => word.startsWith('-'));

/** Returns the shape of an option's argument: `<file>` is required, `[file]` is optional, and `...` is variadic. */
const argumentOf = (term: string): string => /[<[].*/.exec(term)?.[0].replace(/[^<[.]+/g, '') ?? '';

/** Tests whether an option that the help omits is still accepted. If it is, the program complains about the invalid option after it. */
async function isHidden(program: Program, words: readonly string[], term: string): Promise<boolean> {
  const option = flagsOf(term).at(-1) ?? term;
  const { stderr } = await program([...words, argumentOf(term) === '' ? option : `${option}=1`, '--no-such-option']);
  return stderr.includes("'--no-such-option'") || !stderr.includes('unknown option');
}

/** Returns the minimum and maximum number of positional arguments of a command. */
function argumentsOf({ usage }: Command): { readonly least: number; readonly most: number } {
  const words = usage.replace('[options]', '').match(/[<[][^\]>]+[\]>]/g) ?? [];
  return {
    least: words.filter((word) => word.startsWith('<')).length,
    most: words.some((word) => word.includes('...')) ? Number.POSITIVE_INFINITY : words.length,
  };
}

/** Lists the commands, options and option values that a release accepted and the current version does not. */
export async function compareCommands(
  released: Readonly<Record<string, Command>>,
  today: Readonly<Record<string, Command>>,
  programs: Readonly<Record<string, Program>>,
): Promise<readonly string[]> {
  const differences = Object.entries(released).map(async ([name, command]) => {
    const other = today[name];
    if (other === undefined) return [`${name} is gone`];
    const [before, now] = [argumentsOf(command), argumentsOf(other)];
    const [programName = '', ...words] = name.split(' ');
    const program = programs[programName];
    assert(program !== undefined, `no package has the program ${programName}`);
    const options = Object.entries(command.options).map(async ([term, values]) => {
      const found = Object.entries(other.options).find(([one]) => flagsOf(term).every((flag) => flagsOf(one).includes(flag)));
      if (found === undefined) return (await isHidden(program, words, term)) ? [] : [`${name} ${term} is gone`];
      const [currentTerm, accepted] = found;
      const gone =
        accepted.length === 0 ? [] : values.length === 0 ? ['other values'] : values.filter((value) => !accepted.includes(value));
      return [
        ...(argumentOf(term) === argumentOf(currentTerm) ? [] : [`${name} ${term} is ${currentTerm}`]),
        ...gone.map((value) => `${name} ${term} does not accept ${value}`),
      ];
    });
    return [
      ...(now.least > before.least || now.most < before.most ? [`${name} takes other arguments: ${other.usage}`] : []),
      ...(await Promise.all(options)).flat(),
    ];
  });
  return (await Promise.all(differences)).flat();
}
