import { describe, expect, it } from 'vitest';
import { inThisProcess } from '../../cli/command-line.js';
import { BAD_INPUTS, type BadInput } from './support/bad-inputs.js';
import type { GetWorld } from './support/world.js';

/** Truncates lists of all checks or faults to 3 items, so that a new one does not change the snapshot. */
const shortened = (text: string) => text.replaceAll(/(Please choose one of (?:[\w-]+, ){3})(?:[\w-]+, ){4,}[\w-]+/g, '$1...');

/** Keeps only the best match, because any edit of a page changes the ranking of the others. */
const bestMatchOnly = (text: string) => text.replaceAll(/(The nearest are [\w-]+)(?:, [\w-]+)+/g, '$1, OTHERS');

/** Removes what differs between machines and versions, such as the path of the folder. */
const normalize = (text: string, folder: string) =>
  shortened(bestMatchOnly(text).replaceAll(`/private${folder}`, folder).replaceAll(folder, 'FOLDER'));

/** Tests what a user sees after a mistake. All exit codes and messages go into one snapshot, to be reviewed together. */
export function badInputs(get: GetWorld): void {
  describe('bad inputs', () => {
    async function runAndDescribe({ name, files, words }: BadInput, index: number): Promise<string> {
      const { project } = get();
      const folder = await project.folder(`bad-${index}`, files);
      const { exitCode, stdout, stderr } = await inThisProcess(words, folder, { PATH: process.env['PATH'], HOME: folder, NO_COLOR: '1' });
      expect({ name, stdout }).toEqual({ name, stdout: '' });
      expect({ name, stack: /^\s+at .*:\d+:\d+\)?$/m.test(stderr) }).toEqual({ name, stack: false });
      return [`## ${name}`, '', `    $ aisbf-check ${words.join(' ')}`, `    exit ${exitCode}`, '', normalize(stderr, folder)].join('\n');
    }

    it('exit with a specific code and a message that says what to do', async () => {
      const sections: string[] = [];
      for (const [index, input] of BAD_INPUTS.entries()) sections.push(await runAndDescribe(input, index));
      await expect(`${sections.join('\n\n')}\n`).toMatchFileSnapshot('bad-inputs.md');
    });
  });
}
