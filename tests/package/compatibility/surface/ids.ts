import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { programOf } from './checkout.js';

/** The ids that users put into waivers, filters, dashboards and tickets. */
export interface Ids {
  readonly checks: readonly string[];
  readonly findings: readonly string[];
  readonly faults: readonly string[];
}

export function checksOf(checkout: string): readonly { readonly id: string; readonly title: string }[] {
  const entry = join(checkout, 'packages/aisbf-check/dist/runs.js');
  const code = `const { allChecks } = await import(${JSON.stringify(pathToFileURL(entry).href)}); console.log(JSON.stringify(allChecks.map(({ id, title }) => ({ id, title }))));`;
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
