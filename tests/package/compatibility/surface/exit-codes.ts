import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** These commands exit before they send a request. The exit codes of complete runs are stored beside each record. */
const COMMANDS = [
  'diagnose --no-such-option',
  'diagnose --cluster missing.yaml',
  'diagnose --cluster malformed.yaml',
  'diagnose --cluster valid.yaml --check no-such-check',
  'diagnose --cluster valid.yaml --node no-such-node',
  'judge missing.ndjson',
  'explain no-such-finding',
  'no-such-command',
  '--version',
];

const NODE = 'nodes: [{ id: n1, url: "http://127.0.0.1:9" }]\n';

/** Returns the exit codes of `aisbf-check`, keyed by its arguments. */
export function exitCodesOf(program: string): Readonly<Record<string, number | null>> {
  const cwd = mkdtempSync(join(tmpdir(), 'aisbf-check-exit-codes-'));
  try {
    writeFileSync(join(cwd, 'malformed.yaml'), 'nodes: 3\n');
    writeFileSync(join(cwd, 'valid.yaml'), `name: one\n${NODE}`);
    return Object.fromEntries(
      COMMANDS.map((words) => [words, spawnSync(process.execPath, [program, ...words.split(' ')], { cwd, stdio: 'ignore' }).status]),
    );
  } finally {
    rmSync(cwd, { recursive: true });
  }
}
