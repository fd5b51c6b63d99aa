import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { mergeWith, union } from 'es-toolkit';
import { parse, stringify } from 'yaml';
import { actionsOf } from './actions.js';
import { chartOf, packagesOf, programOf, subpathsOf } from './checkout.js';
import { asProcess, commandsOf } from './commands.js';
import { exitCodesOf } from './exit-codes.js';
import { idsOf } from './ids.js';
import { testNamesOf } from './test-names.js';

const yaml = (value: unknown): string => stringify(value, { lineWidth: 140, flowCollectionPadding: false, aliasDuplicateObjects: false });

/** Hidden options and renamed ids still work, but nothing lists them, so they are taken over from the previous surface. */
const withUnlisted = (today: object, previousFile: string): object =>
  mergeWith(parse(readFileSync(previousFile, 'utf8')), today, (before, now) => (Array.isArray(before) ? union(before, now) : undefined));

/** Writes the public interface of a built checkout as text files that are readable in a diff. */
export async function writeSurface(checkout: string, folder: string, predecessor: string): Promise<void> {
  rmSync(folder, { recursive: true, force: true });
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  };
  const packages = packagesOf(checkout);
  for (const pkg of packages) {
    const schemas = join(pkg.folder, 'schema');
    if (existsSync(schemas)) for (const name of readdirSync(schemas)) cpSync(join(schemas, name), join(folder, 'schemas', name));
  }
  const commands = await Promise.all(
    packages.flatMap(({ programs }) => Object.values(programs)).map((file) => commandsOf(asProcess(file))),
  );
  write('commands.yaml', yaml(withUnlisted(Object.assign({}, ...commands), join(predecessor, 'commands.yaml'))));
  write('ids.yaml', yaml(withUnlisted(idsOf(checkout), join(predecessor, 'ids.yaml'))));
  write('actions.yaml', yaml(actionsOf(checkout)));
  write('subpaths.yaml', yaml(subpathsOf(checkout)));
  write('test-names.yaml', yaml(testNamesOf(checkout)));
  write('chart-values.yaml', yaml(parse(readFileSync(join(chartOf(checkout), 'values.yaml'), 'utf8'))));
  cpSync(join(chartOf(checkout), 'values.schema.json'), join(folder, 'schemas', 'values.schema.json'));
  write('exit-codes.yaml', yaml(exitCodesOf(programOf(checkout))));
}
