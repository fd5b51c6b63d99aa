import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { allChecks } from '../../packages/aisbf-check/src/checks/registry.js';
import { definitionOf } from '../../packages/aisbf-check/src/diagnose/findings/catalogue.js';
import { SYMPTOM_WORDS } from '../../packages/aisbf-check/src/report/words.js';
import { containerFaults } from '../../packages/lab/src/faults/catalogue/containers/registry.js';
import { allFaults } from '../../packages/lab/src/faults/registry.js';
import { aWorkspace } from '../cli/command-line.js';

const root = fileURLToPath(new URL('../..', import.meta.url));
const read = (name: string): string => readFileSync(`${root}${name}`, 'utf8');
const pages = [
  'README.md',
  ...['docs', 'docs/reference', 'docs/internals'].flatMap((folder) => readdirSync(`${root}${folder}`).map((name) => `${folder}/${name}`)),
].filter((name) => name.endsWith('.md'));

interface Shown {
  readonly page: string;
  readonly command: string;
  readonly options: readonly string[];
  readonly words: readonly string[];
}

/** Converts shell blocks to indented code, to distinguish them from prose that begins with the program's name. */
const indented = (text: string): string => text.replace(/^```sh\n([\s\S]*?)^```$/gm, (_, script: string) => script.replace(/^/gm, '    '));

/** Every `aisbf-check COMMAND ...` in the code of a page, up to the end of the shell command. */
const shown: readonly Shown[] = pages.flatMap((page) =>
  [...indented(read(page)).matchAll(/(?:^ {4}|`|-- |npx --no-install )aisbf-check ([a-z]+)((?: [^`\n|>#;&]*)?)/gm)].map(
    ([, command = '', rest = '']) => {
      const words = (rest.split(' -- ')[0] ?? '').split(/[\s=]+/).filter((word) => word !== '');
      return { page, command, options: words.filter((word) => /^--[a-z]/.test(word)), words };
    },
  ),
);
const valuesOf = (option: string, of: readonly Shown[]): readonly string[] =>
  of.flatMap(({ words }) => words.flatMap((word, at) => (word === option ? (words[at + 1] ?? '').split(',') : [])));

describe('the commands in the pages', () => {
  const commands = [...new Set(shown.map(({ command }) => command))];

  test('are found by this test', () => expect(shown.length).toBeGreaterThan(40));

  test.each(commands)('%s is a command with the options that are shown', async (command) => {
    await using place = await aWorkspace();
    const { stdout, exitCode } = await place.run(command, '--help');
    expect(exitCode).toBe(0);
    // An unknown command prints the help of the program.
    expect(stdout).toContain(`Usage: aisbf-check ${command}`);
    const subcommands = [...stdout.matchAll(/^ {2}([a-z]+)(?: \[options\]| <)/gm)].map(([, name = '']) => name);
    const help = [stdout];
    for (const name of subcommands) help.push((await place.run(command, name, '--help')).stdout);
    const wrong = shown.filter((one) => one.command === command && one.options.some((option) => !help.join('\n').includes(option)));
    expect(wrong.map(({ page, words }) => `${page}: ${words.join(' ')}`)).toEqual([]);
  });

  test('name checks and faults that exist', () => {
    const checks = new Set(allChecks.map(({ id }) => id));
    const faults = new Set([...allFaults, ...containerFaults].map(({ id }) => id));
    const isWord = (id: string): boolean => /^[a-z]/.test(id);
    expect(valuesOf('--check', shown).filter((id) => isWord(id) && !checks.has(id))).toEqual([]);
    const targeted = valuesOf('--fault', shown).map((fault) => fault.split(/[:[]/)[0] ?? '');
    expect(targeted.filter((id) => isWord(id) && !faults.has(id))).toEqual([]);
    expect(targeted.length).toBeGreaterThan(5);
  });
});

test('the playbook has a row for each symptom, with a command, its findings and a fault that shows it', () => {
  const table = read('docs/reference/playbook.md');
  const faults = read('docs/reference/faults.md');
  for (const [name, symptom] of Object.entries(SYMPTOM_WORDS)) {
    const row = table.split('\n').find((line) => line.startsWith(`| ${symptom} |`));
    const findings = [...(row ?? '').matchAll(/\]\(\.\.\/findings\/([a-z-]+)\.md\)/g)].map(([, id = '']) => id);
    expect(findings.length).toBeGreaterThan(1);
    for (const id of findings) expect(definitionOf(id).symptom).toBe(name);
    const [, fault = ''] = /--fault ([a-z-]+)/.exec(row ?? '') ?? [];
    const ofSymptom = faults.split('\n').find((line) => line.startsWith(`| ${symptom} |`));
    expect(ofSymptom).toContain(`\`${fault}\``);
    expect(row).toContain('aisbf-check diagnose --check ');
  }
});
