import { basename } from 'node:path';
import { shellQuote } from 'aisbf-check/commands';
import { writeNewFile } from './output-folder.js';

/** The name `vitest.config` could overwrite the user's own file, or match a pattern of their `projects`. */
const configOf = (test: string): string => test.replace(/\.test\.ts$/, '.config.mjs');

export const testCommand = (test: string): string => `npx vitest run --config ${shellQuote(configOf(test))}`;

/**
 * Vitest searches the whole source for directives such as that of the environment, also within strings. A team's texts stand only in
 * strings, where the escape has the same value.
 */
const withoutDirectives = (source: string): string => source.replaceAll(/@(?=vitest-|jest-|module-)/g, String.raw`\u0040`);

/** Writes a test, and the configuration with which {@link testCommand} runs it. */
export async function writeTest(test: string, source: string): Promise<void> {
  const name = basename(test);
  const config = `// Runs ${name} alone, without the projects, include and setup files of your own Vitest configuration.
export default { test: { dir: import.meta.dirname, include: ['${name}'] } };
`;
  await writeNewFile(test, withoutDirectives(source));
  await writeNewFile(configOf(test), config);
}
