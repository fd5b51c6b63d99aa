import { noop } from 'es-toolkit';
import { expect, test } from 'vitest';
import { allChecks } from '../checks/registry.js';
import { onRerunOf, type SuiteOptions, sharesRun } from './options.js';
import { PLUGIN_OPTION_RULES } from './plugin/options.js';
import { validateOptions } from './validate-options.js';

test.each([
  [{ alow: ['spends'] }, 'unknown option alow (did you mean allow?)'],
  [{ allow: 'spends' }, "allow is 'spends'"],
  [{ allow: ['spend'] }, "allow is [ 'spend' ]"],
  [{ failOn: 'warn' }, 'set it to error or warning'],
  [{ checks: 'node-health' }, "'all' or a list"],
  [{ timeoutMs: '5s' }, 'milliseconds'],
  [{ timeoutMs: -1 }, 'milliseconds'],
  [{ wait: '0s' }, 'a duration'],
  [{ wait: 5 }, 'a duration'],
  [{ allow: ['spends', 'all'] }, 'a list of'],
  [{ proxy: new URL('http://user:secret@proxy.test') }, 'proxy is an object.'],
  [null, 'not an object'],
  [[], 'not an object'],
  ['shop.yaml', 'not an object'],
])('the options %j are rejected', (options, message) => {
  expect(() => validateOptions('set up aisbfCheck', options, PLUGIN_OPTION_RULES)).toThrow(message);
});

test.each([
  { allow: ['spends', 'mutates', 'harm'], checks: 'all', quick: true, timeoutMs: 0, wait: '5m', failOn: 'warning' },
  { checks: [], quick: false, cluster: 'shop.yaml', record: undefined },
])('the options %j are accepted', (options) => {
  expect(() => validateOptions('set up aisbfCheck', options, PLUGIN_OPTION_RULES)).not.toThrow();
});

test('onRerun outranks its variable, and has two values', () => {
  expect(onRerunOf({}, {})).toBe('reuse');
  expect(onRerunOf({}, { AISBF_CHECK_WATCH: 'probe' })).toBe('probe');
  expect(onRerunOf({ onRerun: 'reuse' }, { AISBF_CHECK_WATCH: 'probe' })).toBe('reuse');
  expect(() => onRerunOf({}, { AISBF_CHECK_WATCH: 'yes' })).toThrow(/^Failed to run the checks: AISBF_CHECK_WATCH is 'yes'\. Please /);
});

test.each<[string, boolean, SuiteOptions]>([
  ['no options', true, {}],
  ['a run of its own', false, { run: 'own' }],
  ['a filter and a shared run', true, { run: 'shared', nodes: ['n1'] }],
  ['a callback', false, { names: 'id', onEvent: noop }],
  ['a filter alone', false, { routes: ['chat'] }],
  ['a filter and names', true, { routes: ['chat'], names: 'id' }],
  ['checks as objects', false, { checks: allChecks }],
  ['a check by name', true, { checks: [...allChecks, 'identities'] }],
])('a call with %s shares the run: %s', (_name, shares, options) => {
  expect(sharesRun(options)).toBe(shares);
});
