import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { currentFindingId } from '../../diagnose/policy/finding-aliases.js';
import { checkPages, docsFolder } from '../../model/package-info.js';
import { faultPages } from './fault-pages.js';
import { findingPage } from './finding-page.js';
import type { Page } from './page.js';
import { firstSentence } from './page.js';
import { symptomPages } from './symptom-pages.js';

/** Builds a page for each question in `docs/faq.md`. The heading `## Exit 2, why?` gets the id `exit-2-why`. */
function faqPages(faq: string): readonly Page[] {
  return faq
    .split(/^## /m)
    .slice(1)
    .map((section) => {
      const [question = '', ...answer] = section.split('\n');
      const id = question
        .toLowerCase()
        .replace(/[^a-z0-9]+/g, '-')
        .replace(/^-|-$/g, '');
      const text = answer.join('\n').trim();
      return { id, kind: 'faq', summary: firstSentence(text), text: `# ${question}\n\n${text}` };
    });
}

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

/** Builds the page of a guide, which is a whole file in `docs`. Its heading becomes the summary. */
const guidePage = ({ id, text }: { readonly id: string; readonly text: string }): Page => ({
  id,
  kind: 'guide',
  summary: `${/^# (.*)$/m.exec(text)?.[1] ?? id}.`,
  text,
});

/** Reads every page that `explain` can print. Most are in the `docs` folder, and the page of a check is beside its code. */
export function allPages(docs: string = docsFolder()): readonly Page[] {
  const readDoc = (name: string): string => (existsSync(join(docs, name)) ? readFileSync(join(docs, name), 'utf8') : '');
  const pages = [
    ...readMarkdownFiles(join(docs, 'findings')).map(({ id, text }) => findingPage(id, text)),
    ...[...checkPages()].map(([id, file]) => checkPage({ id, text: readFileSync(file, 'utf8') })),
    ...faultPages(readDoc('reference/faults.md')),
    ...faqPages(readDoc('faq.md')),
    ...readMarkdownFiles(docs).map(guidePage),
    ...readMarkdownFiles(join(docs, 'reference')).map(guidePage),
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

/** Joins pages into one Markdown text. */
export const joinPages = (pages: readonly Page[]): string => pages.map(({ text }) => `${text.trimEnd()}\n`).join('\n---\n\n');
