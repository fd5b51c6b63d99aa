import './clock.js';
import { parseArgs } from 'node:util';
import { parseDuration } from '../../packages/aisbf-check/src/cli/options/timeout.js';
import { type Gate, gateOfSeed } from './gate.js';
import { MECHANISMS, switches } from './mechanisms.js';
import { OPTIONS, seedsOf } from './options.js';
import { harmOf, mistakesOf } from './oracle.js';
import { print, printGate, printRequest, printSummary, type Result, resultOf } from './print.js';
import { drawShape } from './world/draw.js';

const { values, positionals } = parseArgs({ options: OPTIONS, allowPositionals: true });

const timeout = values.timeout === undefined ? {} : { timeoutMs: parseDuration(values.timeout) };

async function simulate(seed: number, without?: string): Promise<Gate> {
  switches.off = without;
  try {
    return await gateOfSeed(seed, { ...drawShape(seed), release: values.release, ...timeout }, values.requests ? printRequest : undefined);
  } catch (cause) {
    throw new Error(`Failed to simulate seed ${seed}. Please run it alone with --requests.`, { cause });
  }
}

/** Returns true if the gate of a seed is right with a mechanism, and worse without it. */
async function isNeeded(name: string, seed: number, gate: Gate): Promise<boolean> {
  const harm = mistakesOf(gate).length > 0 ? undefined : harmOf(gate, await simulate(seed, name));
  if (harm !== undefined) print(`without ${name}, seed ${seed}: ${harm}`);
  return harm !== undefined;
}

async function showMechanisms(): Promise<boolean> {
  let areAllNeeded = true;
  for (const { name, seed } of MECHANISMS) {
    if (await isNeeded(name, seed, await simulate(seed))) continue;
    print(`Seed ${seed} does not need ${name}. Please find another with --needs ${name}, or delete the mechanism.`);
    areAllNeeded = false;
  }
  return areAllNeeded;
}

async function runSeeds(seeds: readonly number[]): Promise<boolean> {
  const results: Result[] = [];
  const unproven = new Set(values.needs);
  for (const seed of seeds) {
    switches.used.clear();
    const gate = await simulate(seed);
    const result = resultOf(gate);
    results.push(result);
    if (values.json) print(JSON.stringify({ seed, fault: gate.fault?.kind, ...result }));
    if (result.mistakes.length > 0 || values.verbose || values.requests) printGate(seed, gate, values.requests === true);
    for (const name of [...switches.used]) if (unproven.has(name) && (await isNeeded(name, seed, gate))) unproven.delete(name);
  }
  printSummary(results);
  if (unproven.size > 0) print(`No seed needs ${[...unproven].join(', ')}.`);
  const misses = results.filter(({ mistakes }) => mistakes.length > 0);
  return unproven.size === 0 && misses.length <= Number(values['allow-misses']);
}

process.exitCode = (await (values.mechanisms ? showMechanisms() : runSeeds(seedsOf(positionals)))) ? 0 : 1;
