import { readFileSync } from 'node:fs';

/** Returns the first code block of a page that contains the text. */
export function shown(page: string, text: string): string {
  const blocks = [...readFileSync(new URL(`../../${page}`, import.meta.url), 'utf8').matchAll(/^```\w+\n(.*?)^```$/gms)];
  const code = blocks.find(([block]) => block.includes(text))?.[1];
  if (code === undefined) throw new Error(`Failed to find ${text} in ${page}: no code block has it. Please update this test.`);
  return code;
}
