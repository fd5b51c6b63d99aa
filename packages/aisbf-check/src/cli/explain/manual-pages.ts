import type { Page } from './page.js';
import { QUESTIONS, TOPICS } from './topics.js';

/** Returns a section with its subsections. It ignores `# `, with which comments in code begin too. */
function sectionOf(text: string, heading: string): string | undefined {
  const headings = [...text.matchAll(/^(#{2,}) (.*)$/gm)];
  const start = headings.find(([, , title]) => title === heading);
  if (start === undefined) return undefined;
  const depthOf = ([, marks = '']: RegExpExecArray): number => marks.length;
  const end = headings.find((next) => next.index > start.index && depthOf(next) <= depthOf(start));
  return text.slice(start.index, end?.index).replace(/^#+/, '#');
}

function readPart(part: string, manual: ReadonlyMap<string, string>): string {
  const [id = '', heading] = part.split('#');
  const text = heading === undefined ? manual.get(id) : sectionOf(manual.get(id) ?? '', heading);
  if (text === undefined) throw new Error(`Failed to read the manual: it lacks ${part}. Please reinstall the package.`);
  return text.trimEnd();
}

/** @param manual the text of each guide and reference page, by its file name without `.md` */
export function manualPages(manual: ReadonlyMap<string, string>): readonly Page[] {
  const pageOf = (id: string, kind: Page['kind'], parts: readonly string[]): Page => {
    const text = parts.map((part) => readPart(part, manual)).join('\n\n');
    return { id, kind, summary: `${/^# (.*)$/m.exec(text)?.[1] ?? id}.`, text, ownText: manual.get(id) };
  };
  const names = [...new Set([...manual.keys(), ...Object.keys(TOPICS)])];
  return [
    ...Object.entries(QUESTIONS).map(([id, parts]) => pageOf(id, 'faq', parts)),
    ...names.map((id) => pageOf(id, manual.has(id) ? 'guide' : 'topic', TOPICS[id] ?? [id])),
  ];
}
