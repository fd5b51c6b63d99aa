import type { Gap } from '../record/gaps.js';
import { declarationIn, labelOf } from './additions.js';
import type { NotCovered } from './coverage-summary.js';
import type { Document } from './document.js';
import { lackingPermissionText } from './specs/spec-rows.js';
import { plural } from './words.js';

export interface Headline {
  readonly word: 'PASS' | 'WARN' | 'INCONCLUSIVE' | 'PART' | 'INCOMPLETE';
  readonly text: string;
}

/** `add mysql:`, `add --allow spends`; undefined where nothing can be added. */
function remedyOf({ declare, example }: NotCovered): string | undefined {
  if (declare.startsWith('--')) return `add ${declare}`;
  const name = declarationIn(example);
  return name === undefined ? undefined : `add ${labelOf(name)}`;
}

function notTestedText({ coverage }: Document, brief: boolean): string {
  const areas = coverage.notCovered.map((one) => {
    const remedy = remedyOf(one);
    return brief && remedy !== undefined ? one.area : `${one.area} (${remedy ?? one.declare})`;
  });
  return areas.length === 0 ? '' : ` Not tested: ${areas.join(', ')}.`;
}

/** `140 tests passed in 7 of 24 checks. Not tested: cache (add redis:).` */
function coveredText(document: Document, brief = false): string {
  const { coverage, checks } = document;
  const passed = checks.reduce((sum, { cells }) => sum + cells.pass, 0);
  const skipped = lackingPermissionText(document.specs);
  return `${plural(passed, 'test')} passed in ${coverage.evaluated} of ${plural(coverage.of, 'check')}.${skipped === '' ? '' : ` ${skipped}`}${notTestedText(document, brief)}`;
}

/** Checks with test cases that have no result, unless they only lack a declaration or a permission. */
function openText({ checks }: Document): string {
  const open = checks
    .filter(({ cells, verdict }) => cells.unknown + cells.notEvaluated > 0 || verdict === 'not-evaluated')
    .filter(({ reason }) => reason === null || (declarationIn(reason) === undefined && !reason.includes('--allow ')))
    .map(({ id }) => id);
  return open.length === 0 ? '' : ` Incomplete: ${open.join(', ')}.`;
}

/** `Shards 7, 9 of 20 are missing: 512 test cases have no result.` */
function missingText({ missing, of, vantage, testCases }: Gap): string {
  const which = missing.length === 1 ? `Shard ${missing[0]} of ${of} is` : `Shards ${missing.join(', ')} of ${of} are`;
  return `${which} missing${vantage === undefined ? '' : ` from ${vantage}`}: ${plural(testCases, 'test case')} ${testCases === 1 ? 'has' : 'have'} no result.`;
}

/** Of a part of a run, whatever came of it: nobody must take it for the whole. */
function partHeadline(document: Document): Headline | undefined {
  const { shard, missingShards, verdict } = document;
  if (shard !== undefined) {
    const text = `Shard ${shard.index} of ${shard.of} only: ${coveredText(document)} Merge the records of all shards for the diagnosis: aisbf-check merge RECORD...`;
    return { word: 'PART', text };
  }
  if (missingShards === undefined) return undefined;
  const rest = verdict === 'fail' ? '' : ` ${coveredText(document)}`;
  return { word: 'INCOMPLETE', text: `${missingShards.map(missingText).join(' ')}${rest}` };
}

/**
 * What to say first where no failure leads: how much was looked at, and what stood in the way. Undefined where a failure leads, but for a part of a run.
 * @param brief for a report that lists below it what to add, and what was skipped
 */
export function headlineOf(document: Document, brief = false): Headline | undefined {
  const { verdict, inconclusive, findings } = document;
  const part = partHeadline(document);
  if (part !== undefined) return part;
  if (verdict === 'fail') return undefined;
  const live = findings.filter(({ waived }) => waived === null).length;
  const warnings = live === 0 ? '' : `${plural(live, 'warning')}; `;
  if (verdict === 'unknown') {
    const [first, ...more] = inconclusive;
    if (first === undefined) return { word: 'INCONCLUSIVE', text: `Nothing could be evaluated: ${coveredText(document)}` };
    const others = more.length === 0 ? '' : ` Also without a result: ${more.map(({ check }) => check).join(', ')}.`;
    return {
      word: 'INCONCLUSIVE',
      text: `The required check ${first.check} has no result: ${first.reason}. ${first.hint}${others} ${warnings}${coveredText(document, brief)}`,
    };
  }
  return {
    word: verdict === 'warn' ? 'WARN' : 'PASS',
    text: `${warnings}${coveredText(document, brief)}${brief ? '' : openText(document)}`,
  };
}
