import type { RunView } from '../judge/run-view.js';
import { changeLines } from '../model/change-lines.js';
import type { Document } from './document.js';
import { evidenceLines, explainedSpecLines, reproduceCommand } from './finding-text.js';
import { headlineOf } from './headline.js';
import { oneLine } from './one-line.js';
import { proxyText } from './proxy-text.js';
import type { Reporter } from './reporter.js';
import { singleNodeOf } from './single-node.js';
import { terminalText } from './terminal-text.js';
import { truncationOf } from './truncation.js';
import { plural } from './words.js';

/** What a ticket takes: more is in the record. */
const MAX_LINES = 12;
const MAX_EVIDENCE = 3;
/** A command is copied whole, so only what no command is as long as is cut. */
const MAX = 2_000;

/**
 * The result for pasting into a ticket, at most twelve lines: the first cause with its evidence, first check and next command, the titles of
 * the other findings, and the versions. Holds no secret, as nothing in a document does.
 */
export function renderShort(view: RunView, document: Document): string {
  const live = document.findings.filter(({ waived }) => waived === null);
  const [first, ...others] = live;
  const truncation = truncationOf(view);
  const headline = truncation === undefined ? headlineOf(document) : { word: 'TRUNCATED', text: truncation };
  const { started, decided } = view.record;
  const versions = `${document.cluster}: aisbf-check ${started.tool}, contract ${document.contract}, release ${decided?.release ?? 'unknown'}, ${started.at}${document.proxy === undefined ? '' : `, proxy ${proxyText(document.proxy)}`}, exit code ${document.exitCode}`;
  const lead = headline === undefined ? [] : [`${headline.word}  ${oneLine(headline.text)}`];
  const cause =
    first === undefined
      ? []
      : [
          `${first.severity.toUpperCase()}  ${first.title}`,
          ...evidenceLines(first)
            .slice(0, MAX_EVIDENCE)
            .map((line, nth) => (nth === 0 ? `evidence: ${line}` : line)),
          ...(first.specs === undefined ? [] : [`specs: ${explainedSpecLines(first).join('; ')}`]),
          ...(first.changes === undefined ? [] : [`changed: ${changeLines(first.changes).join('; ')}`]),
          ...(first.likely === undefined ? [] : [`likely: ${first.likely.map(({ cause }) => cause).join('; ')}`]),
          `first check: ${first.firstCheck}`,
          `next: ${first.next}`,
        ];
  const reproduce = first && reproduceCommand(first, document.record);
  const record = document.record === null ? [] : [reproduce === undefined ? `record: ${document.record}` : `reproduce: ${reproduce}`];
  const tail = [...record, versions];
  const room = MAX_LINES - lead.length - cause.length - tail.length;
  const also = others.length <= room ? others : others.slice(0, room - 1);
  const hidden = others.length - also.length;
  const lines = [
    ...lead,
    ...cause,
    ...also.map(({ severity, title }) => `also ${severity}: ${title}`),
    ...(hidden === 0 ? [] : [`and ${plural(hidden, 'more finding')}`]),
    ...tail,
  ];
  const single = singleNodeOf(view);
  if (single !== undefined) lines[0] = `${lines[0]} [${single.label}]`;
  return terminalText(`${lines.map((line) => oneLine(line, MAX)).join('\n')}\n`);
}

/** The result for a ticket. */
export const shortReporter = {
  id: 'short',
  title: 'short report',
  writesTo: 'stdout',
  render: ({ view, document }) => renderShort(view, document),
} satisfies Reporter;
