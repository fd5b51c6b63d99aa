import { subscribe } from 'node:diagnostics_channel';
import { existsSync } from 'node:fs';
import module from 'node:module';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';

// From Node 22 on: what was compiled once is kept in the folder of temporary files, a quarter of every start.
module.enableCompileCache?.();

/** Megabytes for each half of V8's young generation. */
const YOUNG_MB = 4;

/**
 * V8 begins with 1 MB for what is young and lets it grow to 16. Thousands of answers leave little behind: in 1 MB they are looked through
 * 600 times, in 16 they are a third of all the memory. So it grows at once, in one step, and no more. There is a flag for it, which a
 * process that is running can no longer be told.
 */
function growYoungGeneration() {
  const isGrown = () =>
    getHeapSpaceStatistics().some((space) => space.space_name === 'new_space' && space.space_size >= YOUNG_MB * 2 ** 20);
  setFlagsFromString(`--semi-space-growth-factor=${YOUNG_MB}`);
  // It grows when about as much survives as it holds: 16 kB each time.
  const alive = [];
  for (let rounds = 0; rounds < 400 && !isGrown(); rounds += 1) alive.push(new Array(2000).fill(0));
  setFlagsFromString('--semi-space-growth-factor=1');
}

/** From so many tests on, V8's defaults save a quarter of the CPU time for 25 MB. */
const MANY_CASES = 3000;
const isNode20 = process.versions.node.startsWith('20.');

function tuneForLargeRun({ cases }) {
  if (cases < MANY_CASES) return;
  setFlagsFromString('--semi-space-growth-factor=4');
  if (isNode20) setFlagsFromString('--interrupt-budget=67584');
}

// Once a flag has changed, V8 rejects the compiled code that Node ships for its own modules. So those that a run needs are loaded first.
// Node 21 to 22.2 lacks `getBuiltinModule`.
for (const name of ['assert', 'child_process', 'crypto', 'dns/promises', 'http', 'http2', 'perf_hooks', 'zlib'])
  process.getBuiltinModule?.(name);

// Flags of V8's own, where it is known to have them (Node 20, 22, 24), before anything is done.
if (Number.parseInt(process.versions.node, 10) <= 24) {
  // undici reads answers with a small program in WebAssembly, and SQLite is a large one. V8 would compile what runs often once more, for speed:
  // that takes more memory than a small cluster needs in all, the process cannot end before it is done, and nothing here runs long enough to
  // win it back.
  for (const tiering of ['--no-wasm-tier-up', '--no-wasm-dynamic-tiering']) setFlagsFromString(tiering);
  growYoungGeneration();
  // V8 would let the rest of its heap grow more before it looks.
  setFlagsFromString('--heap-growing-percent=60');
  subscribe('aisbf-check:planned', tuneForLargeRun);
}

// Node 20 compiles a function for speed after a few hundred calls. The run of a usual cluster is over before that pays.
if (isNode20) setFlagsFromString('--interrupt-budget=500000');

/** Whatever was written before is out, or nobody is there to take it. */
const written = (stream) => new Promise((resolve) => (stream.writable ? stream.write('', () => resolve()) : resolve()));

const main = new URL('../dist/cli/main.js', import.meta.url);
if (existsSync(main)) {
  const { main: run } = await import(main.href);
  const code = await run(process.argv.slice(2));
  // Told to end, not left to: Node 20 at times spins for ever while it takes down what a command that ran a lab in this process left to it
  // (Environment::CleanupHandles), with everything said and done.
  await Promise.all([process.stdout, process.stderr].map(written));
  process.exit(code);
} else {
  process.stderr.write('Failed to start aisbf-check: it is not built (dist/cli/main.js is missing). Please run `npm run setup`.\n');
  process.exitCode = 70;
}
