/** The program, arguments and options that start npm with `args`. */
export function npmCommand(args: readonly string[]): { program: string; args: string[]; shell: boolean };
