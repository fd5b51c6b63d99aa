import { inspect } from 'node:util';
import { didYouMean } from '../model/did-you-mean.js';

export interface OptionRule {
  readonly accepts: (value: unknown) => boolean;
  /** Completes the sentence "Please set it to ...". */
  readonly expected: string;
}

export const oneOf = (...choices: readonly unknown[]): OptionRule => ({
  accepts: (value) => choices.includes(value),
  expected: choices.join(' or '),
});

export const ANY: OptionRule = { accepts: () => true, expected: 'any value' };
export const TEXT: OptionRule = { accepts: (value) => typeof value === 'string', expected: 'a string' };
export const LIST: OptionRule = { accepts: Array.isArray, expected: 'a list' };

export const RUN_OPTION_RULES = {
  quick: oneOf(true, false),
  allow: {
    accepts: (value) => Array.isArray(value) && value.every(oneOf('spends', 'mutates', 'harm').accepts),
    expected: "a list of spends, mutates or harm, such as ['spends']",
  },
  proxy: TEXT,
  record: TEXT,
  failOn: oneOf('error', 'warning'),
  timeoutMs: { accepts: (value) => typeof value === 'number' && value >= 0, expected: 'a number of milliseconds' },
} satisfies Record<string, OptionRule>;

/** Rejects unknown options and values. Vitest checks no types, so a typo would silently change what is tested. */
export function validateOptions(action: string, options: unknown, rules: Readonly<Record<string, OptionRule>>): void {
  if (typeof options !== 'object' || options === null || Array.isArray(options))
    throw new Error(`Failed to ${action}: the options are not an object. Please write them like { allow: ['spends'] }.`);
  const rulesByName = new Map(Object.entries(rules));
  for (const [name, value] of Object.entries(options)) {
    const rule = rulesByName.get(name);
    if (rule === undefined) {
      const why = `unknown option ${name}${didYouMean(name, rulesByName.keys())}`;
      throw new Error(`Failed to ${action}: ${why}. Please use one of ${[...rulesByName.keys()].join(', ')}.`);
    }
    if (value === undefined || rule.accepts(value)) continue;
    // An object is not printed, because it may be a URL with a password.
    const shown = value instanceof Object && !Array.isArray(value) ? 'an object' : inspect(value, { depth: 0 });
    throw new Error(`Failed to ${action}: ${name} is ${shown}. Please set it to ${rule.expected}.`);
  }
}
