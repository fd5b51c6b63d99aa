import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { documentSchema } from '../../../packages/aisbf-check/src/report/document-schema.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { observedBriefly } from '../../support/observed-briefly.js';
import { withFault } from '../../support/with-fault.js';
import { INIT_FILES, type InitFile } from './support/init-files.js';
import type { GetWorld } from './support/world.js';

const ALLOW = ['--allow', 'spends,mutates'];

/** Tests the files that `init` writes, on a healthy cluster and on faulty ones. */
export function initFiles(get: GetWorld): void {
  const written = new Map<InitFile, string>();

  /** Returns the folder of this file. On the first call, `init` writes the file against the healthy cluster. */
  async function folderOf(file: InitFile): Promise<string> {
    const { project, lab } = get();
    const known = written.get(file);
    if (known !== undefined) return known;
    const folder = await project.folder(`init-${written.size}`);
    const { exitCode, stderr } = await project.run(folder, ['init', ...file.words(lab)], file.env(lab));
    expect({ exitCode, stderr }).toMatchObject({ exitCode: 0 });
    const path = join(folder, 'aisbf-check.yaml');
    await writeFile(path, observedBriefly(await readFile(path, 'utf8')));
    written.set(file, folder);
    return folder;
  }

  async function diagnose(file: InitFile, lab: Lab, allow: readonly string[]) {
    const result = await get().project.run(await folderOf(file), ['diagnose', '--json', ...allow], file.env(lab));
    const { verdict, inconclusive, findings } = documentSchema.parse(JSON.parse(result.stdout));
    return {
      exitCode: result.exitCode,
      verdict,
      inconclusive,
      found: findings.map(({ id, culprits }) => [id, ...culprits.map(({ level }) => level)].join(' ')),
    };
  }

  describe.each(INIT_FILES)('a file that init writes: $name', (file) => {
    it('healthy', async () => {
      expect(await diagnose(file, get().lab, ALLOW)).toEqual({
        exitCode: 0,
        verdict: file.healthy.length === 0 ? 'pass' : 'warn',
        inconclusive: [],
        found: file.healthy,
      });
    });

    it.each(Object.entries(file.sick))('%s', async (fault, expected) => {
      await folderOf(file);
      await withFault(get().lab, fault, async () => {
        // Only reading is the harder case, so permissions are tried only where they change the result.
        if (!('reading' in expected)) return expect(await diagnose(file, get().lab, [])).toMatchObject(expected);
        expect(await diagnose(file, get().lab, [])).toMatchObject(expected.reading);
        expect(await diagnose(file, get().lab, ALLOW)).toMatchObject(expected.allowed);
      });
    });
  });
}
