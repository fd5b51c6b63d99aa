import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { packagesOf, programOf } from './checkout.js';

/** The ids that users put into waivers, filters, dashboards and tickets. */
export interface Ids {
  readonly checks: readonly string[];
  readonly findings: readonly string[];
  readonly faults: readonly string[];
}

export function checksOf(checkout: string): readonly { readonly id: string; readonly title: string }[] {
  const index = packagesOf(checkout)
    .find(({ name }) => name === 'aisbf-check')
    ?.entries.find(({ name }) => name === 'index');
  if (index === undefined)
    throw new Error(`Failed to find the checks in ${checkout}: it has no aisbf-check. Please name a checkout of it.`);
  const code = `const { allChecks } = await import(${JSON.stringify(pathToFileURL(index.code).href)}); console.log(JSON.stringify(allChecks.map(({ id, title }) => ({ id, title }))));`;
  return JSON.parse(execFileSync(process.execPath, ['--input-type=module', '-e', code], { encoding: 'utf8' }));
}

/** Reads the lab's faults and their targets from the list that users see. */
function faultsOf(program: string): readonly string[] {
  const page = execFileSync(process.execPath, [program, 'explain', 'faults'], { encoding: 'utf8', env: { ...process.env, NO_COLOR: '1' } });
  return [...page.matchAll(/^ {2}\* ([\w:/-]+)(?: R)?$/gm)].map(([, usage = '']) => usage);
}

export const idsOf = (checkout: string): Ids => ({
  checks: checksOf(checkout)
    .map(({ id }) => id)
    .sort(),
  findings: readdirSync(join(checkout, 'docs', 'findings'))
    .filter((name) => name.endsWith('.md') && name !== 'README.md')
    .map((name) => name.slice(0, -3))
    .sort(),
  faults: [...faultsOf(programOf(checkout))].sort(),
});
