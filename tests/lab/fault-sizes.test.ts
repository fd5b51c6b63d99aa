import { defineFault, type Fault, type FaultDefinition, type InjectOptions, startLab } from 'aisbf-check/lab';
import { expectedFinding, measureRootLatencyMs, send } from 'aisbf-check/lab/faults';
import { execa } from 'execa';
import { afterAll, afterEach, describe, expect, test } from 'vitest';
import { knownFaults } from '../../packages/lab/src/faults/registry.js';
import { documentedSizes } from '../support/documented-sizes.js';
import { chatText } from '../support/openai-client.js';

const HOUR_MS = 3_600_000;
/** A proof of a long delay takes about 6 s. The rest is for a busy machine. */
const MAX_INJECT_MS = 30_000;

const lab = await startLab({ nodes: 3, engine: 'native' });
afterEach(() => lab.reset());
afterAll(() => lab.stop());

/** Test runners do not check types, so `inject` must refuse any value. */
const injectUntyped = (id: string, options: unknown): Promise<unknown> => Reflect.apply(lab.inject, lab, [id, options]);

describe('the table of sizes', () => {
  test('has a row for each parameter', () => {
    const namesOf = (fault: Fault) => Object.keys(fault.id === 'provider-slow' ? fault.on(lab, 'beta').drawn : fault.ranges);
    const parameters = knownFaults.flatMap((fault) => namesOf(fault).map((name) => `${fault.id} ${name}`));
    expect(documentedSizes.map(({ id, name }) => `${id} ${name}`).toSorted()).toEqual(parameters.toSorted());
  });

  test.for(documentedSizes)('has the default and the range of $name of $id', async ({ id, name, usual, min, max, isWhole }) => {
    const fault = knownFaults.find((known) => known.id === id) ?? expect.unreachable();
    const valueWith = (chosen: Record<string, number>) => fault.on(lab, fault.defaultTarget(lab.spec) ?? '', undefined, chosen).drawn[name];
    const value = valueWith({}) ?? expect.unreachable();
    expect(isWhole || value > 100 ? Math.round(value) : Number(value.toPrecision(3))).toBe(usual);
    for (const allowed of [min, max, ...(isWhole ? [] : [min + 0.5])]) expect(valueWith({ [name]: allowed })).toBe(allowed);

    const range = `${name} to a ${isWhole ? 'whole number' : 'number'} from ${min} to ${max}.`;
    for (const refused of isWhole ? [min - 1, max + 1, min + 0.5] : [min - 0.001, max + 0.001])
      await expect(lab.inject(id, { parameters: { [name]: refused } })).rejects.toThrow(range);
    expect(lab.internals.activeFaults.size).toBe(0);
  });
});

describe('a mistake in parameters', () => {
  test.for([
    [Number.NaN, 'NaN'],
    [Number.POSITIVE_INFINITY, 'Infinity'],
    ['5000', "'5000'"],
    [5000n, '5000n'],
    [[5000], '[ 5000 ]'],
    [null, 'null'],
    [undefined, 'undefined'],
  ])('the value %s is refused with the range', async ([delayMs, shown]) => {
    await expect(injectUntyped('balancer-slow', { parameters: { delayMs } })).rejects.toThrow(
      `Failed to inject balancer-slow: delayMs cannot be ${shown}. Please set delayMs to a number from 100 to 3600000.`,
    );
  });

  test.for(['ms', 'toString'])('the unknown name %s is refused with every range', async (name) => {
    await expect(lab.inject('balancer-rate-limits', { parameters: { burst: 2, [name]: 1 } })).rejects.toThrow(
      `it has no parameter ${name}. Please set burst to a whole number from 2 to 8, or perSecond to a number from 0.5 to 4.`,
    );
  });

  test.for([5000, [5000], null])('%j in place of an object is refused', async (parameters) => {
    await expect(injectUntyped('balancer-slow', { parameters })).rejects.toThrow('Failed to read the options of inject: parameters');
  });

  test('a fault without a size refuses any parameter, and stays out', async () => {
    await expect(lab.inject('node-down', { parameters: { ms: 1000 } })).rejects.toThrow('omit parameters, because this fault has none');
    expect(lab.nodes.map((node) => node.running())).toEqual([true, true, true]);
  });

  test('clientOptions and the faults of startLab refuse the option', async () => {
    const options: InjectOptions = { parameters: { delayMs: 1000 } };
    expect(() => lab.clientOptions('admin', options)).toThrow('parameters');
    await expect(startLab({ faults: [{ id: 'balancer-slow', ...options }] })).rejects.toThrow('parameters is not a key of a fault');
  });
});

test.for([undefined, {}])('a fault without a size takes the parameters %j', async (parameters) => {
  await lab.inject('balancer-rejects-everyone', { parameters });
  expect((await send(lab.balancer.url)).status).toBe(401);
});

describe("a team's own fault", () => {
  async function valuesSeen(parameters: Record<string, number>, keys: Partial<FaultDefinition<void>> = {}): Promise<readonly number[]> {
    const values: number[] = [];
    const fault = defineFault({
      id: 'mine',
      title: 'nothing is wrong',
      targetKind: 'none',
      worksOnRealNodes: true,
      randomParameters: { first: { min: 1, max: 4 }, second: { min: 10, max: 40 } },
      injectAfterNodesStart: async ({ parameter }) => void values.push(parameter('first'), parameter('second')),
      proveActive: async () => ({ isActive: true, observed: '' }),
      expectedDiagnosis: () => expectedFinding({ faultyLayer: 'balancer', fixCategory: 'infrastructure', suspects: [] }),
      ...keys,
    });
    await using _injected = await lab.inject(fault, { parameters });
    return values;
  }

  test('gets the chosen value, and the default of any other', async () => {
    expect(await valuesSeen({ first: 3.5 })).toEqual([3.5, 20]);
    expect(await valuesSeen({})).toEqual([2, 20]);
    await expect(valuesSeen({ first: 5 })).rejects.toThrow('first to a number from 1 to 4');
  });

  test('can allow another range than the random one', async () => {
    const keys = { allowedParameters: () => ({ first: { min: 0, max: 100, integer: true } }) };
    expect(await valuesSeen({ first: 0, second: 40 }, keys)).toEqual([0, 40]);
    expect(await valuesSeen({}, keys)).toEqual([2, 20]);
    await expect(valuesSeen({ first: 1.5 }, keys)).rejects.toThrow('first to a whole number from 0 to 100');
  });
});

test('with a share of 1, every request gets 502', async () => {
  await lab.inject('balancer-fails-sometimes', { parameters: { share: 1 } });
  const replies = await Promise.all(Array.from({ length: 20 }, () => send(lab.balancer.url)));
  expect(new Set(replies.map(({ status }) => status))).toEqual(new Set([502]));
});

test('a delay that is longer than its proof lasts as long as the test chose', async () => {
  await lab.inject('balancer-slow', { parameters: { delayMs: 8000 } });
  const latencyMs = await measureRootLatencyMs(lab.balancer.url);
  expect(latencyMs).toBeGreaterThan(7900);
  expect(latencyMs).toBeLessThan(16_000);
});

test('a slow provider is as late as the test chose, also below the latency limit', async () => {
  await lab.inject('provider-slow', { on: 'beta', parameters: { delayMs: 700 } });
  const start = performance.now();
  await chatText(lab.clientOptions());
  expect(performance.now() - start).toSatisfy((ms: number) => ms > 690 && ms < lab.spec.maxLatencyMs);
});

test.for([
  { id: 'node-responds-late', end: 'revert' },
  { id: 'node-slow-to-connect', end: 'reset' },
] as const)('$id proves an hour in seconds, and $end cuts the waiting request', async ({ id, end }) => {
  const { url, wires } = lab.node('aisbf-1');
  const start = performance.now();
  await lab.inject(id, { on: 'aisbf-1', parameters: { ms: HOUR_MS } });
  expect(performance.now() - start).toBeLessThan(MAX_INJECT_MS);
  await expect.poll(() => wires.client.unanswered).toBe(0);
  const waiting = send(url).catch((error: unknown) => error);
  await expect.poll(() => wires.client.unanswered).toBe(1);
  await lab[end]();
  expect(await waiting).toMatchObject({ code: 'ECONNRESET' });
  expect((await send(url)).status).toBe(200);
});

test('a process ends after stop, although a request was waiting for an hour', async () => {
  const program = `
    import { startLab } from 'aisbf-check/lab';
    import { waitUntil } from 'aisbf-check/lab/faults';
    const lab = await startLab({ nodes: 1, engine: 'native' });
    await lab.inject('balancer-slow', { parameters: { delayMs: ${HOUR_MS} } });
    const untilWaiting = (count) => waitUntil(() => lab.internals.entry.unanswered === count, { timeoutMs: 30_000, timeoutError: Error });
    await untilWaiting(0);
    const waiting = fetch(lab.balancer.url).then(() => 'answered', () => 'cut');
    await untilWaiting(1);
    await lab.stop();
    console.log(await waiting);`;
  const { stdout } = await execa(process.execPath, ['--input-type=module'], { input: program, cwd: import.meta.dirname, timeout: 120_000 });
  expect(stdout).toBe('cut');
});
