import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { currentFindingId } from '../../diagnose/policy/finding-aliases.js';
import { checkPages, docsFolder } from '../../model/package-info.js';
import { faultPages } from './fault-pages.js';
import { findingPage } from './finding-page.js';
import type { Page } from './page.js';
import { firstSentence } from './page.js';
import { symptomPages } from './symptom-pages.js';

/** One page for each request of `docs/faq.md`: `## Exit 2, why?` is `exit-2-why`. */
function faqPages(faq: string): readonly Page[] {
  return faq
    .split(/^## /m)
    .slice(1)
    .map((section) => {
      const [request = '', ...answer] = section.split('\n');
      const id = request
        .toLowerCase()
        .replace(/[^a-z0-9]+/g, '-')
        .replace(/^-|-$/g, '');
      const text = answer.join('\n').trim();
      return { id, kind: 'faq', summary: firstSentence(text), text: `# ${request}\n\n${text}` };
    });
}

function textsIn(folder: string): readonly { readonly id: string; readonly text: string }[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder)
    .filter((name) => name.endsWith('.md') && name !== 'README.md')
    .sort()
    .map((name) => ({ id: name.slice(0, -'.md'.length), text: readFileSync(join(folder, name), 'utf8') }));
}

/** A check's title says what a pass means: `# ID: title`. */
function checkPage({ id, text }: { readonly id: string; readonly text: string }): Page {
  return { id, kind: 'check', summary: `${/^# [^:\n]+: (.*)$/m.exec(text)?.[1] ?? id}.`, text };
}

const guidePage = ({ id, text }: { readonly id: string; readonly text: string }): Page => ({
  id,
  kind: 'guide',
  summary: `${/^# (.*)$/m.exec(text)?.[1] ?? id}.`,
  text,
});

/** Every page: findings, checks, faults, requests of the FAQ, one for each symptom, and the guides. Read from `docs`, a check's from beside its code. */
export function allPages(docs: string = docsFolder()): readonly Page[] {
  const stored = (name: string): string => (existsSync(join(docs, name)) ? readFileSync(join(docs, name), 'utf8') : '');
  const pages = [
    ...textsIn(join(docs, 'findings')).map(({ id, text }) => findingPage(id, text)),
    ...[...checkPages()].map(([id, file]) => checkPage({ id, text: readFileSync(file, 'utf8') })),
    ...faultPages(stored('faults.md')),
    ...faqPages(stored('faq.md')),
    ...textsIn(docs).map(guidePage),
  ];
  return [...pages, ...symptomPages(pages)];
}

/** Every id that has a page. */
export const pageIds = (docs?: string): readonly string[] => allPages(docs).map(({ id }) => id);

/** The pages with an id; an id of a test case, or of a fault with its target, is read as the id that it begins with. */
export function pagesWith(id: string, pages: readonly Page[]): readonly Page[] {
  const first = id.split(/[/:]/)[0] ?? id;
  const wanted = [id, first, currentFindingId(first)];
  return pages.filter((page) => wanted.includes(page.id));
}

/** Pages one after the other, as Markdown. */
export const joined = (pages: readonly Page[]): string => pages.map(({ text }) => `${text.trimEnd()}\n`).join('\n---\n\n');
