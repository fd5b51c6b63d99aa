import { NO_SYMPTOM, type Page } from './page.js';
import { symptomRows } from './symptom-pages.js';

const LABEL_COLUMN_WIDTH = 14;

function renderRow(label: string, ids: readonly string[], width: number): string {
  const indent = label === '' ? '  ' : ' '.repeat(LABEL_COLUMN_WIDTH);
  const lines: string[] = [];
  let line = `  ${label}`.padEnd(indent.length);
  for (const [index, id] of ids.entries()) {
    const word = index < ids.length - 1 ? `${id}, ` : id;
    const wouldOverflow = line.length + word.trimEnd().length > width;
    const hasContent = line.trim() !== '' && line.length > indent.length;
    if (wouldOverflow && hasContent) {
      lines.push(line.trimEnd());
      line = indent;
    }
    line += word;
  }
  return [...lines, line].join('\n');
}

function rowsByLayer(pages: readonly Page[], width: number): readonly string[] {
  const layers = [...new Set(pages.map(({ layer = 'none' }) => layer))];
  return layers.map((layer) => {
    const ids = pages.filter((page) => (page.layer ?? 'none') === layer).map(({ id }) => id);
    return renderRow(layer === 'none' ? 'other' : layer, ids, width);
  });
}

/** At most this many faults are listed below a symptom. `explain faults` lists all of them. */
const MAX_LISTED_FAULTS = 3;

/** Renders the index of `explain`: findings and faults grouped by symptom, then the checks by layer, then the guides. */
export function listPages(pages: readonly Page[], width: number, bold: (text: string) => string): string {
  const rowsOfSymptom = (symptom: string): readonly string[] => {
    const pagesOfSymptom = pages.filter((page) => page.symptom === symptom);
    const faults = pagesOfSymptom.filter(({ kind }) => kind === 'fault').map(({ id }) => id);
    const unlistedCount = Math.max(0, faults.length - MAX_LISTED_FAULTS);
    const listedFaults = unlistedCount === 0 ? faults : [...faults.slice(0, MAX_LISTED_FAULTS), `and ${unlistedCount} more`];
    const findings = pagesOfSymptom.filter(({ kind }) => kind === 'finding');
    const faultRows = faults.length === 0 ? [] : [renderRow('reproduce', listedFaults, width)];
    return [...rowsByLayer(findings, width), ...faultRows];
  };
  const symptomSections = symptomRows.map(({ symptom, firstCheck }) =>
    [bold(symptom), `  first check ${firstCheck}`, ...rowsOfSymptom(symptom)].join('\n'),
  );
  const checks = pages.filter(({ kind }) => kind === 'check');
  const idsOf = (wanted: Page['kind']): readonly string[] => pages.filter(({ kind }) => kind === wanted).map(({ id }) => id);
  return [
    ...symptomSections,
    [bold('other findings'), ...rowsOfSymptom(NO_SYMPTOM)].join('\n'),
    [bold('checks'), ...rowsByLayer(checks, width)].join('\n'),
    [bold('guides'), renderRow('', idsOf('guide'), width)].join('\n'),
    'aisbf-check explain ID prints a page; aisbf-check explain "WORDS" finds one.\n',
  ].join('\n\n');
}

export interface ListedPage {
  readonly page: Page;
  /** The heading of the section that matches best. */
  readonly section?: string;
}

export const hitLines = (hits: readonly ListedPage[], width: number): string =>
  hits
    .flatMap(({ page: { id, kind, summary }, section }) => [`  ${id} (${kind})  ${summary}`, ...(section ? [`    in "${section}"`] : [])])
    .map((line) => (line.length > width ? `${line.slice(0, width - 1)}…` : line))
    .join('\n');

/** Names the symptoms of the findings among the hits, in their order. A ticket rarely has the words of the playbook's symptom. */
export function symptomLines(hits: readonly Page[]): string {
  const symptoms = new Set(hits.filter(({ kind }) => kind === 'finding').map(({ symptom }) => symptom));
  const rows = [...symptoms].flatMap((symptom) => symptomRows.filter((row) => row.symptom === symptom));
  if (rows.length === 0) return '';
  const lines = rows.map(({ id, symptom }) => `  ${symptom}\n    aisbf-check explain ${id}\n`);
  return `\nSymptoms of these findings. The page of each lists its faults:\n${lines.join('')}`;
}
