/** A command that a page shows with its output, as `<!-- lab: OPTIONS -->` followed by an `sh` block and a `text` block. */
export interface ShownCommand {
  /** If false, the command starts its own lab. */
  readonly inLab: boolean;
  /** Faults of the lab that it runs in. */
  readonly faults: readonly string[];
  readonly contract: 'aisbf-0.99' | 'playbook';
  readonly script: string;
  readonly output: string;
}

const SHOWN = /^<!-- lab:(?<options>.*)-->\n+```sh\n(?<script>(?:(?!```)[\s\S])*?)\n```\n+```text\n(?<output>(?:(?!```)[\s\S])*?)\n```$/gm;

/** Every shown command of a page, in order. */
export function shownCommands(page: string): readonly ShownCommand[] {
  return [...page.matchAll(SHOWN)].map(({ groups = {} }) => {
    const { options = '', script = '', output = '' } = groups;
    return {
      inLab: options.trim() !== 'none',
      faults: [...options.matchAll(/--fault (\S+)/g)].map(([, fault = '']) => fault),
      contract: options.includes('--contract playbook') ? 'playbook' : 'aisbf-0.99',
      script,
      output,
    };
  });
}

/** The page with the outputs replaced, in order. */
export function withOutputs(page: string, outputs: readonly string[]): string {
  let index = 0;
  return page.replace(SHOWN, (whole: string, _options: string, _script: string, output: string) => {
    const replacement = outputs[index];
    index += 1;
    return replacement === undefined ? whole : whole.replace(`\`\`\`text\n${output}\n\`\`\``, () => `\`\`\`text\n${replacement}\n\`\`\``);
  });
}

/** Masks what varies between runs: hashes, numbers and the spaces that align them. */
export const maskVaryingParts = (line: string): string =>
  line
    .replace(/[0-9a-f]{16,}/g, 'H')
    .replace(/\d+/g, 'N')
    .replace(/[ \t]+/g, ' ')
    .trim();

/** Returns the shown lines that a run did not print in the order shown. `...` stands for omitted lines. */
export function missingLines(shown: string, printed: string): readonly string[] {
  const lines = printed.split('\n').map(maskVaryingParts);
  let from = 0;
  return shown
    .split('\n')
    .filter((line) => line.trim() !== '' && line.trim() !== '...')
    .filter((line) => {
      const index = lines.indexOf(maskVaryingParts(line), from);
      if (index === -1) return true;
      from = index + 1;
      return false;
    });
}
