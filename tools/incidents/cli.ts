import { createHash } from 'node:crypto';
import { resolve } from 'node:path';
import { Command } from 'commander';
import { countBy, sortBy } from 'es-toolkit';
import { z } from 'zod';
import { allFaults } from '../../packages/lab/src/faults/registry.js';
import { labSpec } from '../../packages/lab/src/topology/lab-spec.js';
import type { Executed } from '../../tests/incident/support/project.js';
import { walkThrough } from '../../tests/incident/walk-through.js';
import { isAllowed } from '../score/allowance.js';
import { unmetByGate, whyGateMayPass } from './green-gates.js';

interface Options {
  readonly checkout: string;
  readonly sample?: number;
  readonly seed: string;
  readonly waits: boolean;
  readonly real?: true;
  readonly verbose?: true;
  readonly knownMiss: readonly string[];
  readonly allowMisses: number;
}

const count = (text: string): number => z.coerce.number().int().nonnegative().parse(text);
const print = (line: string): void => void process.stdout.write(`${line}\n`);

function chooseFaults(ids: readonly string[], { sample, seed, waits, real }: Options) {
  const possible = allFaults
    .filter((fault) => fault.refusal?.(labSpec({ nodes: 3 })) === undefined)
    .filter((fault) => (waits || !fault.waits) && (!real || fault.released));
  const unknown = ids.find((id) => !possible.some((fault) => fault.id === id));
  if (unknown !== undefined)
    throw new Error(`Failed to choose ${unknown}: this lab has no such fault. Please see docs/reference/faults.md.`);
  const named = possible.filter(({ id }) => ids.length === 0 || ids.includes(id));
  return sortBy(named, [({ id }) => createHash('sha256').update(`${seed} ${id}`).digest('hex')]).slice(0, sample);
}

/** Walks through an incident for each fault of the catalogue, and prints the share of red gates that end well. */
export async function main(args: readonly string[], root: string): Promise<number> {
  const command = new Command('node tools/run.mjs incidents')
    .argument('[faults...]', 'only these faults')
    .option('--checkout <folder>', 'test the commands of this built checkout', root)
    .option('--sample <n>', 'only so many faults', count)
    .option('--seed <text>', 'decides the sample and the order', '1')
    .option('--no-waits', 'leave out the faults whose runs mostly wait for time-outs')
    .option('--real', 'released nodes instead of fake ones')
    .option('--verbose', 'print each command with its output on stderr')
    .option('--known-miss <fault>', 'a fault that may end badly', (id, ids: readonly string[]) => [...ids, id], [])
    .option('--allow-misses <n>', 'how many other faults may end badly', count, 0)
    .parse(args, { from: 'user' });
  const options = command.opts<Options>();
  const onExecuted = ({ line, output, exitCode, durationMs }: Executed): void => {
    if (options.verbose) process.stderr.write(`$ ${line}\n${output}\n[exit code ${exitCode}, ${Math.round(durationMs)} ms]\n`);
  };
  const incidentOptions = { checkout: resolve(options.checkout), nodeKind: options.real ? 'real' : 'fake', onExecuted } as const;
  const misses: string[] = [];
  const unmetOfRedGates: (readonly string[])[] = [];
  for (const fault of chooseFaults(command.args, options)) {
    try {
      const { gate, unmet } = await walkThrough(fault, incidentOptions);
      const expectations = [...unmet.map(({ expected }) => expected), ...unmetByGate(fault.id, gate)];
      if (gate === 1) unmetOfRedGates.push(expectations);
      if (expectations.length > 0) misses.push(fault.id);
      if (expectations.length > 0) print(`BAD    ${fault.id}: expected that ${expectations.join('; ')}`);
      else print(gate === 1 ? `ok     ${fault.id}` : `-      ${fault.id}: the quick gate is green. ${whyGateMayPass(fault.id)}`);
    } catch (error) {
      misses.push(fault.id);
      print(`ERROR  ${fault.id}: ${String(error)}`);
    }
  }
  for (const [expected, times] of Object.entries(countBy(unmetOfRedGates.flat(), String))) print(`${times} × unmet: ${expected}`);
  print(`${unmetOfRedGates.filter(({ length }) => length === 0).length} of ${unmetOfRedGates.length} red gates end well`);
  const missedFaults = misses.map((id) => ({ fault: { id, place: '' } }));
  return unmetOfRedGates.length > 0 && isAllowed(missedFaults, options) ? 0 : 1;
}
