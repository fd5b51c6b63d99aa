import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { currentFindingId } from '../../diagnose/policy/finding-aliases.js';
import { checkPages, docsFolder } from '../../model/package-info.js';
import { faultPages } from './fault-pages.js';
import { findingPage } from './finding-page.js';
import { manualPages } from './manual-pages.js';
import type { Page } from './page.js';
import { symptomPages } from './symptom-pages.js';

function readMarkdownFiles(folder: string): readonly { readonly id: string; readonly text: string }[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder)
    .filter((name) => name.endsWith('.md') && name !== 'README.md')
    .sort()
    .map((name) => ({ id: name.slice(0, -'.md'.length), text: readFileSync(join(folder, name), 'utf8') }));
}

/** Builds the page of a check. Its heading has the form `# ID: title`, and the title becomes the summary. */
function checkPage({ id, text }: { readonly id: string; readonly text: string }): Page {
  const title = /^# [^:\n]+: (.*)$/m.exec(text)?.[1] ?? id;
  return { id, kind: 'check', summary: `${title}.`, text };
}

export function allPages(docs: string = docsFolder()): readonly Page[] {
  const manual = new Map([docs, join(docs, 'reference')].flatMap(readMarkdownFiles).map(({ id, text }) => [id, text]));
  const pages = [
    ...readMarkdownFiles(join(docs, 'findings')).map(({ id, text }) => findingPage(id, text)),
    ...[...checkPages()].map(([id, file]) => checkPage({ id, text: readFileSync(file, 'utf8') })),
    ...faultPages(manual.get('faults') ?? ''),
    ...manualPages(manual),
  ];
  return [...pages, ...symptomPages(pages)];
}

export const pageIds = (docs?: string): readonly string[] => allPages(docs).map(({ id }) => id);

/** Finds pages by id. A test case id (`check/...`) or a fault with a target (`fault:target`) matches by its first part. */
export function pagesWithId(id: string, pages: readonly Page[]): readonly Page[] {
  const baseId = id.split(/[/:]/)[0] ?? id;
  // The former id of a renamed finding still leads to its page.
  const wanted = [id, baseId, currentFindingId(baseId)];
  return pages.filter((page) => wanted.includes(page.id));
}

export const joinPages = (pages: readonly Page[]): string => pages.map(({ text }) => `${text.trimEnd()}\n`).join('\n---\n\n');
