import { on } from 'node:events';
import { ReusableLab } from '../../packages/lab/src/uses/reproduce/reusable-lab.js';
import type { Failure } from './failure.js';
import { keepOutcome, recordPath } from './outcome.js';
import { SMALL_LAB } from './small-lab.js';
import { tryFailure } from './try-failure.js';

// This worker process receives generated failures from `try-all.ts`, injects each into its own lab, and stores the diagnosis.
const [folder = ''] = process.argv.slice(2);
const labs = new ReusableLab(SMALL_LAB);

async function tryAndReport(failure: Failure): Promise<string> {
  try {
    const outcome = await tryFailure(labs, failure, recordPath(folder, failure));
    keepOutcome(folder, failure, outcome);
    return `${failure.name}: ${outcome.seconds} s`;
  } catch (error) {
    await labs.drop();
    return `${failure.name}: not tried: ${String(error)}`;
  }
}

process.send?.('ready');
for await (const [failure] of on(process, 'message', { close: ['disconnect'] })) process.send?.(await tryAndReport(failure));
await labs.drop();
// The lab has ended. A connection that a failure left hanging must not keep the report waiting.
process.exit();
