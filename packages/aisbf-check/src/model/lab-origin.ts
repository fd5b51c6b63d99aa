import { shellQuote } from './shell-quote.js';

/** Marks a cluster as a lab, and says how that lab was started. */
export interface LabOrigin {
  /** The values of the options of `aisbf-check lab`, by their names without dashes. A switch has no values. */
  readonly options: Readonly<Record<string, readonly string[]>>;
  /** True if the lab ran one command and then ended. Otherwise it stays up, or its options are not known. */
  readonly endsWithCommand?: boolean;
}

/** A record may come from somebody else. With any other name, it could make a printed command write a file or run a program. */
const VALUE_OPTIONS = [
  'cluster',
  'config',
  'from',
  'script',
  'nodes',
  'engine',
  'database',
  'cache',
  'balancer',
  'node-kind',
  'contract',
  'release',
  'variation',
  'fault',
];
const SWITCHES = ['repair'];

/** Returns the command that starts such a lab again, up to its `--`. */
export function labCommand({ options }: LabOrigin): string {
  const withValues = VALUE_OPTIONS.flatMap((name) => (options[name] ?? []).map((value) => `--${name} ${shellQuote(value)}`));
  const switches = SWITCHES.filter((name) => name in options).map((name) => `--${name}`);
  return ['aisbf-check lab', ...withValues, ...switches, '--'].join(' ');
}

/** Returns the path of the user's cluster file, if the lab imitates that cluster. */
export const imitatedFile = (lab: LabOrigin | undefined): string | undefined => lab?.options['cluster']?.[0];

/** Returns the folders of AISBF's files that the lab's nodes ran, as values of `--config`. */
export const configOf = (lab: LabOrigin | undefined): readonly string[] => lab?.options['config'] ?? [];

/** Returns the faults that the lab was started with, as values of `--fault`. */
export const faultsOf = (lab: LabOrigin | undefined): readonly string[] => lab?.options['fault'] ?? [];
