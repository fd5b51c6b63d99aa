import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Extractor, ExtractorConfig } from '@microsoft/api-extractor';
import type { Package } from './checkout.js';

const COMPILER = {
  module: 'nodenext',
  moduleResolution: 'nodenext',
  target: 'es2023',
  lib: ['es2023', 'esnext.disposable', 'dom'],
  strict: true,
  skipLibCheck: true,
  types: ['node'],
};

/** Converts an API Extractor report into a declaration file, without the Markdown frame and the comments. */
function declarationsOf(report: string): string {
  const code = /```ts\n([\s\S]*?)\n```/.exec(report)?.[1] ?? '';
  return code
    .split('\n')
    .filter((line) => !/^\s*\/\//.test(line))
    .map((line) => line.replace(/^(?=(abstract class|class|const|enum|function|let) )/, 'declare '))
    .join('\n')
    .replace(/\n{3,}/g, '\n\n')
    .trim();
}

/**
 * Returns one declaration file with all exported types of a package and the types that they need. Each entry point is a namespace.
 * @param checkout the folder that holds the packages' dependencies
 */
export function typesOf({ name, entries }: Package, checkout: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'aisbf-check-surface-'));
  try {
    const all = join(folder, 'all.d.ts');
    const reports = join(folder, 'reports');
    mkdirSync(reports);
    writeFileSync(join(folder, 'package.json'), JSON.stringify({ name, version: '0.0.0' }));
    writeFileSync(
      all,
      entries
        .map((entry) => `export * as ${entry.name.replaceAll('-', '_')} from ${JSON.stringify(entry.types.replace(/\.d\.ts$/, '.js'))};\n`)
        .join(''),
    );
    const config = ExtractorConfig.prepare({
      configObject: {
        projectFolder: folder,
        mainEntryPointFilePath: all,
        compiler: {
          overrideTsconfig: { compilerOptions: { ...COMPILER, typeRoots: [join(checkout, 'node_modules', '@types')] }, files: [all] },
        },
        newlineKind: 'lf',
        apiReport: {
          enabled: true,
          reportFileName: 'all.api.md',
          reportFolder: reports,
          reportTempFolder: reports,
          includeForgottenExports: true,
        },
        docModel: { enabled: false },
        dtsRollup: { enabled: false },
        tsdocMetadata: { enabled: false },
      },
      configObjectFullPath: undefined,
      packageJsonFullPath: join(folder, 'package.json'),
    });
    const failures: string[] = [];
    Extractor.invoke(config, {
      localBuild: true,
      messageCallback: (message) => {
        if (message.category === 'Compiler') failures.push(message.text);
        message.handled = true;
      },
    });
    if (failures.length > 0) throw new Error(`Failed to read the types of ${name}: ${failures.join('; ')}. Please build it first.`);
    return `${declarationsOf(readFileSync(join(reports, 'all.api.md'), 'utf8'))}\n`;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
