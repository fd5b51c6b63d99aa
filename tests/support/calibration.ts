import { execFileSync } from 'node:child_process';
import { median } from 'es-toolkit';

const ROUNDS = 3;

/** Like the tests, this allocates and parses. Figures of different commits are comparable only as long as it stays the same. */
const LOOP = `
  const recent = new Map();
  for (let i = 0; i < 400000; i++) recent.set(i % 20000, JSON.parse(JSON.stringify({ i, name: 'node-' + (i % 977), list: [i, i + 1] })));
  const { user, system } = process.cpuUsage();
  process.stdout.write(String((user + system) / 1e6));`;

/** Returns the CPU seconds that this machine needs for a fixed piece of work, in a new process. */
export const calibrationSeconds = (): number =>
  median(Array.from({ length: ROUNDS }, () => Number(execFileSync(process.execPath, ['--eval', LOOP], { encoding: 'utf8', env: {} }))));
