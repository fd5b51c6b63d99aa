import process from 'node:process';
import { setFlagsFromString } from 'node:v8';

const NEWEST_NODE_WITH_FLAGS = 24;

/**
 * V8's optimizing compilers take a quarter of a fake node's CPU time, and a lab ends before that pays. Call it only in a process of our own,
 * and after its imports: once a flag has changed, V8 rejects the compiled code that Node ships for its own modules.
 */
export function skipOptimizing(): void {
  if (Number.parseInt(process.versions.node, 10) > NEWEST_NODE_WITH_FLAGS) return;
  for (const flag of ['--no-opt', '--no-wasm-tier-up', '--no-wasm-dynamic-tiering']) setFlagsFromString(flag);
}
