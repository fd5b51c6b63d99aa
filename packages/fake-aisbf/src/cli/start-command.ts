import process from 'node:process';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { DEFAULT_RELEASE } from '../releases.js';
import type { FakeAisbfOptions } from '../standalone/fake-aisbf.js';
import { BEHAVE_HELP, type ProviderBehaviour, readBehaviour } from './behave-option.js';
import { readScriptFile } from './script-file.js';
import { startedJson, startedText } from './started-text.js';

/** Real AISBF listens on this port by default. */
const DEFAULT_PORT = 17_765;

interface StartOptions extends Pick<FakeAisbfOptions, 'release' | 'contract' | 'home' | 'config' | 'user' | 'requestsPerMinute'> {
  readonly port: number;
  readonly script?: string;
  readonly model?: readonly string[];
  readonly behave?: readonly ProviderBehaviour[];
  readonly cache: boolean;
  readonly json?: boolean;
}

const integerUpTo =
  (max: number) =>
  (text: string): number => {
    const value = Number(text);
    if (!/^\d+$/.test(text) || value > max) throw new InvalidArgumentError(`Please give a whole number up to ${max}.`);
    return value;
  };

const repeatable =
  <T>(parse: (text: string) => T) =>
  (text: string, earlierValues: readonly T[] | undefined): readonly T[] => [...(earlierValues ?? []), parse(text)];

const waitForStopSignal = (): Promise<unknown> =>
  new Promise((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, resolve);
  });

async function run({ port, model, behave = [], script, cache, json, ...options }: StartOptions): Promise<void> {
  const rules = script === undefined ? [] : readScriptFile(script);
  const stopSignal = waitForStopSignal();
  const { startFakeAisbf } = await import('../standalone/start-fake-aisbf.js');
  await using node = await startFakeAisbf({
    ...options,
    port,
    models: model,
    retryDelays: true,
    log: (line) => void process.stderr.write(`${line}\n`),
    responseCache: cache ? undefined : false,
  });
  for (const { behaviour, provider } of behave) node.behave(behaviour, provider);
  node.script(rules);
  const admin = options.user === undefined ? undefined : { name: options.user, token: node.clientOptions(options.user).apiKey };
  const started = { ...node, admin };
  process.stdout.write(json === true ? startedJson(started) : startedText(started));
  await stopSignal;
}

/** The node runs until SIGINT or SIGTERM. */
export function withStartAction(command: Command): Command {
  return command
    .option('--port <port>', 'port on 127.0.0.1; 0 for a free one', integerUpTo(65_535), DEFAULT_PORT)
    .option('--release <version>', 'release of AISBF to behave like', DEFAULT_RELEASE)
    .addOption(
      new Option('--contract <contract>', 'behave like AISBF as it is released (aisbf-0.99), or as its playbook describes it')
        .choices(['aisbf-0.99', 'playbook'])
        .default('aisbf-0.99'),
    )
    .option('--home <folder>', 'use the configuration in FOLDER/.aisbf, with fake providers; nothing is written there')
    .option('--config <folder>', 'use your providers.json, rotations.json and autoselect.json in this folder, with fake providers')
    .option('--user <name>', 'add an administrator, who can call every model below /api/u/NAME/')
    .option('--script <file>', 'a JSON list of rules for what the providers return: texts, JSON, tool calls, embeddings')
    .option('--model <model>', 'one more model: rotation/ID, autoselect/ID or provider/model (repeatable)', repeatable(String))
    .option('--behave <behaviour>', BEHAVE_HELP, repeatable(readBehaviour))
    .option('--requests-per-minute <count>', 'more requests than this get a 429', integerUpTo(1_000_000))
    .option('--no-cache', 'equal requests reach a provider each time')
    .option('--json', 'print URL, tokens and models as one line of JSON')
    .action(run);
}
