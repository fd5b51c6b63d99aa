import type { Command } from '../surface/commands.js';

const flagsOf = (term: string): readonly string[] => term.split(/[ ,]+/).filter((word) => word.startsWith('-'));

/** Returns the shape of an option's argument: `<file>` is required, `[file]` is optional, and `...` is variadic. */
const argumentOf = (term: string): string => /[<[].*/.exec(term)?.[0].replace(/[^<[.]+/g, '') ?? '';

/** Returns the minimum and maximum number of positional arguments of a command. */
function argumentsOf({ usage }: Command): { readonly least: number; readonly most: number } {
  const words = usage.replace('[options]', '').match(/[<[][^\]>]+[\]>]/g) ?? [];
  return {
    least: words.filter((word) => word.startsWith('<')).length,
    most: words.some((word) => word.includes('...')) ? Number.POSITIVE_INFINITY : words.length,
  };
}

/** Lists the commands, options and option values that a release accepted and today's help does not show. */
export function compareCommands(released: Readonly<Record<string, Command>>, today: Readonly<Record<string, Command>>): readonly string[] {
  return Object.entries(released).flatMap(([name, command]) => {
    const other = today[name];
    if (other === undefined) return [`${name} is gone`];
    const [before, now] = [argumentsOf(command), argumentsOf(other)];
    const options = Object.entries(command.options).flatMap(([term, values]) => {
      const found = Object.entries(other.options).find(([one]) => flagsOf(term).every((flag) => flagsOf(one).includes(flag)));
      if (found === undefined) return [`${name} ${term} is gone`];
      const [currentTerm, accepted] = found;
      const gone =
        accepted.length === 0 ? [] : values.length === 0 ? ['other values'] : values.filter((value) => !accepted.includes(value));
      return [
        ...(argumentOf(term) === argumentOf(currentTerm) ? [] : [`${name} ${term} is ${currentTerm}`]),
        ...gone.map((value) => `${name} ${term} does not accept ${value}`),
      ];
    });
    return [...(now.least > before.least || now.most < before.most ? [`${name} takes other arguments: ${other.usage}`] : []), ...options];
  });
}
