import { afterAll, describe, expect, test } from 'vitest';
import { conversationsOn, rejectsCallsOf } from '../../../tools/sim/harm/agents.js';
import type { Outcome } from '../../../tools/sim/harm/outcome.js';
import type { Scenario } from '../../../tools/sim/harm/scenario.js';
import { startSimulator } from '../../../tools/sim/harm/simulator.js';

const simulator = await startSimulator();
afterAll(simulator.stop);

const SHOP = 'rotation/shop';
const IN_TURN = { shop: { 'oak/big': 1, 'elm/small': 1 } };
const STRICT = [rejectsCallsOf('elm', 'oak')];

const gate = (more: Partial<Scenario>) => simulator.run({ rotations: IN_TURN, specs: conversationsOn(SHOP, 2), ...more });

const crossedTurnsIn = ({ record }: Outcome) =>
  record.observations
    .flatMap(({ question, outcome }) =>
      question.kind === 'http' && question.chat?.crossesTurn && outcome.kind === 'answered' ? (question.factors.provider ?? []) : [],
    )
    .toSorted();

describe.each([false, true])('with stream: %s', (stream) => {
  const specs = conversationsOn(SHOP, 2, { stream });

  test("members that accept each other's calls get one crossed turn for each conversation, whatever the number of nodes", async () => {
    const outcome = await gate({ specs, balancer: 'names-node' });
    expect(outcome).toMatchObject({ exitCode: 0, findings: [], cooldowns: [] });
    expect(crossedTurnsIn(outcome)).toEqual(['elm', 'elm', 'oak', 'oak']);
  });

  test.each([1, 3])('a member that rejects one gets a warning and no second one, and keeps no count on %i nodes', async (nodes) => {
    const outcome = await gate({ specs, nodes, behaviours: STRICT });
    const title = 'Provider elm rejects the tool calls of another member';
    expect(outcome).toMatchObject({ exitCode: 0, cooldowns: [], findings: [{ id: 'provider-rejects-calls', severity: 'warning', title }] });
    expect(outcome.findings[0]?.evidence.facts[0]).toMatch(/^elm\/small, .* after another member's tool call: Error code: 400/);
    expect(crossedTurnsIn(outcome)).toEqual(['elm', 'oak', 'oak']);
    expect(outcome.gateChats.some(({ model, counts }) => model === SHOP && 'elm' in counts)).toBe(true);
    for (const [index, { node, counts }] of outcome.gateChats.entries()) {
      const next = outcome.gateChats
        .slice(index + 1)
        .find((chat) => chat.node === node && chat.calls.some(({ member }) => member === 'elm/small'));
      if ('elm' in counts) expect(next?.counts).not.toHaveProperty('elm');
    }
  });
});

test('one first choice gets no crossed turn, and its spare no prompt', async () => {
  const outcome = await gate({ rotations: { shop: { 'oak/big': 10, 'elm/small': 5 } }, behaviours: STRICT });
  expect(outcome).toMatchObject({ exitCode: 0, findings: [] });
  expect(crossedTurnsIn(outcome)).toEqual([]);
});

test("among three members, the call comes from another provider than the member's own", async () => {
  const outcome = await gate({
    rotations: { shop: { 'oak/big': 1, 'elm/small': 1, 'elm/mini': 1 } },
    behaviours: [rejectsCallsOf('elm/mini', 'oak')],
  });
  expect(outcome).toMatchObject({ exitCode: 0, cooldowns: [], findings: [{ id: 'provider-rejects-calls', culprits: [{ level: 'elm' }] }] });
});

test('a server error for a crossed turn fails the spec, and keeps it from the route, where it would start a cooldown', async () => {
  const outcome = await gate({ behaviours: [rejectsCallsOf('elm', 'oak', 500)] });
  expect(outcome).toMatchObject({ exitCode: 1, cooldowns: [], findings: [{ culprits: [{ level: 'elm' }] }] });
});
