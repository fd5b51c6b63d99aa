import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { checkWritable, freeReportPath, type Io, keepOutOfGit, onInterrupt, terminalText } from 'aisbf-check/commands';
import { scriptSchema } from 'fake-aisbf/upstreams';
import { omitUndefined } from '../support/omit-undefined.js';
import { readDataFile } from '../team-files/cluster-file/read-data-file.js';
import { type DrillOptions, planDrill } from '../uses/drill/plan.js';
import { renderJUnit, renderMarkdown, renderText } from '../uses/drill/render.js';
import type { DrillReport } from '../uses/drill/report.js';
import { runDrill } from '../uses/drill/run-drill.js';

export interface DrillCommandOptions
  extends Pick<DrillOptions, 'config' | 'cluster' | 'engine' | 'nodeKind' | 'release' | 'python' | 'repair' | 'only' | 'assume'> {
  readonly script?: string;
  readonly tag?: readonly string[];
  readonly hang?: number;
  readonly out: string;
  readonly json?: boolean;
}

const EXIT_INTERRUPTED = 130;

const renderJson = (report: DrillReport): string => `${JSON.stringify(report, null, 2)}\n`;
export const DRILL_FILES = [
  { name: 'drill.json', render: renderJson, signature: /^\{\s*"exitCode": \d,\s*"lab": / },
  { name: 'drill.xml', render: renderJUnit, signature: /<properties>\s*<property name="lab" / },
  { name: 'drill.md', render: renderMarkdown, signature: /^## Drill\n/ },
];

/** Implements `aisbf-check drill`, and returns its exit code. */
export async function drill({ script, tag, hang, out, json, ...options }: DrillCommandOptions, io: Io): Promise<number> {
  const log = (line: string): void => void io.stderr.write(terminalText(`drill: ${line}\n`));
  using interrupt = onInterrupt(io.stderr);
  const { signal } = interrupt;
  const rules = script === undefined ? [] : await readDataFile(script, 'script', scriptSchema);
  const plan = await planDrill({
    ...options,
    ...omitUndefined({ tags: tag, hangMs: hang, scriptFile: script }),
    script: rules,
    log,
    signal,
  });
  const files = DRILL_FILES.map(({ name, render, signature }) => ({ path: freeReportPath(join(out, name), signature, io), render }));
  for (const { path } of files) checkWritable('report', '--out DIR', path);
  try {
    const report = await runDrill(plan);
    for (const { path, render } of files) {
      keepOutOfGit(path, io.cwd);
      await writeFile(path, render(report));
    }
    log(`Wrote ${files.map(({ path }) => path).join(', ')}.`);
    io.stdout.write(
      json === true ? renderJson(report) : renderText(report, { showsSymptoms: options.only?.includes('symptoms') === true }),
    );
    return report.exitCode;
  } catch (error) {
    if (signal.aborted) return EXIT_INTERRUPTED;
    throw error;
  }
}
