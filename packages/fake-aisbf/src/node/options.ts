import { Command, InvalidArgumentError, Option } from 'commander';
import { DEFAULT_RELEASE } from '../releases.js';
import { canBeSwitchedOff, isQuirkOrFaultId, QUIRKS_AND_FAULTS, type QuirkOrFaultId } from './quirks.js';

export interface FakeNodeOptions {
  readonly port: number;
  /** Whether the node imitates released AISBF, or AISBF as it is documented (`playbook`). */
  readonly contract: 'aisbf-0.99' | 'playbook';
  /** The version that `/version` reports. It also selects the default quirks, the known bugs of that release. */
  readonly release: string;
  /** Additional quirks and injected faults to switch on. */
  readonly quirk: readonly QuirkOrFaultId[];
  /** Quirks of the release that are switched off. */
  readonly noQuirk: readonly QuirkOrFaultId[];
  readonly retryDelays?: boolean;
}

function toPort(text: string): number {
  const port = Number(text);
  if (!Number.isInteger(port) || port < 1 || port > 65_535) throw new InvalidArgumentError('a TCP port is wanted, 1 to 65535.');
  return port;
}

const allIds = Object.keys(QUIRKS_AND_FAULTS).filter(isQuirkOrFaultId);

const oneOf =
  (ids: readonly QuirkOrFaultId[]) =>
  (id: string, earlierIds: readonly QuirkOrFaultId[]): readonly QuirkOrFaultId[] => {
    if (!isQuirkOrFaultId(id) || !ids.includes(id)) throw new InvalidArgumentError(`Please use one of ${ids.join(', ')}.`);
    return [...earlierIds, id];
  };

/** On a usage error, Commander prints a message and exits. */
export function readOptions(argv: readonly string[]): FakeNodeOptions {
  const command = new Command('fake-aisbf-node')
    .requiredOption('--port <port>', 'port to listen on', toPort)
    .addOption(
      new Option('--contract <contract>', 'imitate AISBF as released or as documented')
        .choices(['aisbf-0.99', 'playbook'])
        .default('aisbf-0.99'),
    )
    .option('--release <version>', 'release to behave like', DEFAULT_RELEASE)
    .option('--quirk <id>', 'switch a quirk or a fault on (repeatable)', oneOf(allIds), [])
    .option('--without-quirk <id>', 'switch a quirk of the release off (repeatable)', oneOf(allIds.filter(canBeSwitchedOff)), [])
    .option('--no-retry-delays', 'retry a provider or Redis without waiting, and let a drill skip time-outs')
    .parse([...argv]);
  const parsed = command.opts<{
    port: number;
    contract: FakeNodeOptions['contract'];
    release: string;
    quirk: readonly QuirkOrFaultId[];
    withoutQuirk: readonly QuirkOrFaultId[];
    retryDelays: boolean;
  }>();
  return {
    port: parsed.port,
    contract: parsed.contract,
    release: parsed.release,
    quirk: parsed.quirk,
    noQuirk: parsed.withoutQuirk,
    retryDelays: parsed.retryDelays,
  };
}
