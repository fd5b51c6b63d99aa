import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { attempt } from 'es-toolkit';
import { withForwardSlashes } from '../model/paths.js';
import { hasRecordTime, RECORDS_FOLDER } from './file-name.js';

const HEADER = ['# aisbf-check lists its files here, because they hold prompts, replies and addresses.', '/.gitignore'];

/** Only aisbf-check uses these names. Any other file is listed when we write it, because it could be the team's own. */
const OWN_NAMES = ['*-????-??-??T??-??-??-???Z*.ndjson', 'history.sqlite*', '/.not-green', '/.pages', '/from-s3'];

function reportsFolderOf(path: string, cwd: string): string | undefined {
  const usual = resolve(cwd, RECORDS_FOLDER);
  if (path.startsWith(usual + sep)) return usual;
  return basename(dirname(path)) === RECORDS_FOLDER ? dirname(path) : undefined;
}

/**
 * Makes git ignore a file or folder that we write into `reports`. It only adds lines to the `.gitignore` there. A failure is ignored,
 * because the run must still get its files.
 */
export function keepOutOfGit(written: string, cwd = process.cwd()): void {
  const path = resolve(cwd, written);
  const folder = reportsFolderOf(path, cwd);
  if (folder === undefined) return;
  const file = join(folder, '.gitignore');
  const pattern = `/${withForwardSlashes(relative(folder, path)).replace(/[*?[\\]/g, '\\$&')}`;
  attempt(() => {
    const text = existsSync(file) ? readFileSync(file, 'utf8') : undefined;
    const lines = text?.split(/\r?\n/) ?? [];
    if (lines.includes('*') || lines.includes('/*')) return;
    const wanted = new Set([...(text === undefined ? HEADER : []), ...OWN_NAMES, ...(hasRecordTime(path) ? [] : [pattern])]);
    const missing = [...wanted].filter((line) => !lines.includes(line));
    if (missing.length > 0) appendFileSync(file, `${lines.at(-1) ? '\n' : ''}${missing.join('\n')}\n`);
  });
}
