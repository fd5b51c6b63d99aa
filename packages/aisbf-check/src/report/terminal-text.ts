import { randomInt } from 'node:crypto';

// Text from a cluster is untrusted, and may contain escape sequences. This file removes them from the output, but keeps our own colour codes.

const ESCAPE = '\u001b';
/**
 * A random prefix that marks our own colour codes, to distinguish them from escape sequences in untrusted text. It differs in each process, and consists
 * of parameters that terminals ignore.
 */
const TRUST_MARKER = `${randomInt(1000, 10_000)};${randomInt(1000, 10_000)};`;
const TRUSTED_COLOUR = `${ESCAPE}\\[${TRUST_MARKER}\\d+m`;

/** Matches a control character other than a tab or line feed (ECMA-48, 5.2 and 5.3). */
const CONTROL_CHARACTER = '(?![\\n\\t])\\p{Cc}';
/** Matches a mark that changes the direction of text (Unicode Standard Annex 9, 2). Joiners are left out, because names in some scripts need them. */
const DIRECTION_MARK = '[\\u061c\\u200e\\u200f\\u202a-\\u202e\\u2066-\\u2069\\ufeff]';
/** Group 1 captures a trusted colour code, which is kept. Every other match is removed. */
const CONTROLS = new RegExp(`(${TRUSTED_COLOUR})|${CONTROL_CHARACTER}|${DIRECTION_MARK}`, 'gu');

const stripUntrustedControls = (text: string): string => text.replace(CONTROLS, (_, trusted: string | undefined) => trusted ?? '');

const addMarkers = (text: string): string => text.replaceAll(new RegExp(`${ESCAPE}\\[(\\d+m)`, 'g'), `${ESCAPE}[${TRUST_MARKER}$1`);

const removeMarkers = (text: string): string => text.replaceAll(`${ESCAPE}[${TRUST_MARKER}`, `${ESCAPE}[`);

/** Wraps a colour function so that it strips untrusted escape sequences from its input, and marks the remaining colour codes as trusted. */
export const withTrustedColours =
  (format: (text: string) => string) =>
  (text: string | number | null | undefined): string => {
    const safe = removeMarkers(stripUntrustedControls(String(text)));
    return addMarkers(format(safe));
  };

/**
 * Makes text safe for a terminal or a CI log. Everything that is printed for people passes through it. It keeps only our own colour codes.
 * It also inserts a space into `::` at the start of a line and into `##[`, because GitHub Actions would execute those as workflow commands
 * (https://docs.github.com/en/actions/reference/workflows-and-actions/workflow-commands).
 */
export const terminalText = (text: string): string =>
  removeMarkers(stripUntrustedControls(text))
    .replace(/^(\s*):(?=:)/gm, '$1: ')
    .replaceAll('##[', '## [');
