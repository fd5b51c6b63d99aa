import { compile, TreeInterpreter } from '@jmespath-community/jmespath';
import { didYouMean, isTypoOf } from '../model/did-you-mean.js';
import { isJsonObject } from '../model/json-value.js';
import type { PlainJson } from './json.js';

// JMESPath turns a missing field into null, and drops it from lists.

type Node = ReturnType<typeof compile>;

export interface Absence {
  readonly kind: 'field' | 'item' | 'list' | 'filter';
  /** For example: `no field staus (did you mean status?)`. */
  readonly text: string;
  /** A similar field is there, or the name stands where a value belongs. */
  readonly isMisspelt: boolean;
  /** The expression ends with what is absent, instead of passing through it. */
  readonly isLast: boolean;
}

const MAX_LISTED_FIELDS = 6;

export function missingField(name: string, fields: readonly string[]): Pick<Absence, 'text' | 'isMisspelt'> {
  const suggestion = didYouMean(name, fields);
  const listed = `${fields.slice(0, MAX_LISTED_FIELDS).join(', ')}${fields.length > MAX_LISTED_FIELDS ? ', ...' : ''}`;
  return { text: `no field ${name}${suggestion || (listed && ` (only ${listed})`)}`, isMisspelt: isTypoOf(name, fields) };
}

const valuesOf = (node: Node, inputs: readonly PlainJson[]): PlainJson[] =>
  inputs.map((input) => TreeInterpreter.visit(node, input)).filter(isValue);
const isValue = (value: unknown): value is PlainJson => value !== undefined;
const itemsOf = (values: readonly PlainJson[]): PlainJson[] => values.filter((value) => Array.isArray(value)).flat();
const onTheWay = (absence: Absence | undefined): Absence | undefined => absence && { ...absence, isLast: false };
const absent = (kind: Absence['kind'], text: string): Absence => ({ kind, text, isMisspelt: false, isLast: true });

const firstIn = (nodes: readonly Node[], inputs: readonly PlainJson[]): Absence | undefined =>
  nodes.map((node) => absenceIn(node, inputs)).find((absence) => absence !== undefined);

/** `a || b` and `not_null(a, b)` expect that some of their operands are missing. */
const inAll = (nodes: readonly Node[], inputs: readonly PlainJson[]): Absence | undefined =>
  nodes.every((node) => absenceIn(node, inputs) !== undefined) ? firstIn(nodes, inputs) : undefined;

/** Searches the second operand of a comparison, where a name is usually a value in the wrong quotes. */
function inComparedValue(node: Node, inputs: readonly PlainJson[]): Absence | undefined {
  const absence = onTheWay(absenceIn(node, inputs));
  // A bare `null` is a missing field too, which gives the value that is meant.
  if (node.type === 'Field' && node.name === 'null') return undefined;
  if (absence === undefined || node.type !== 'Field') return absence;
  const literal = ['true', 'false'].includes(node.name) ? `\`${node.name}\`` : `'${node.name}'`;
  return { ...absence, isMisspelt: true, text: `no field ${node.name} (to compare with that value, write ${literal})` };
}

function inFunction({ name, children }: Extract<Node, { type: 'Function' }>, inputs: readonly PlainJson[]): Absence | undefined {
  if (name === 'not_null') return inAll(children, inputs);
  const [first, second] = children;
  if (first && second && ['contains', 'starts_with', 'ends_with'].includes(name))
    return absenceIn(first, inputs) ?? inComparedValue(second, inputs);
  const operands = children.filter(({ type }) => type !== 'ExpressionReference');
  const callbacks = children.flatMap((child) => (child.type === 'ExpressionReference' ? [child.child] : []));
  return (
    firstIn(operands, inputs) ??
    firstIn(
      callbacks,
      callbacks.flatMap(() => operands.flatMap((node) => itemsOf(valuesOf(node, inputs)))),
    )
  );
}

function inList(node: Node, inputs: readonly PlainJson[]): Absence | undefined {
  const absence = absenceIn(node, inputs);
  if (absence !== undefined) return onTheWay(absence);
  const isMap = valuesOf(node, inputs).every(isJsonObject);
  return isMap ? { ...absent('list', 'a map in place of a list (write .* for its values)'), isMisspelt: true, isLast: false } : undefined;
}

function inFilter(node: Extract<Node, { type: 'FilterProjection' }>, inputs: readonly PlainJson[]): Absence | undefined {
  const items = itemsOf(valuesOf(node.left, inputs));
  const kept = itemsOf(valuesOf({ ...node, right: { type: 'Identity' } }, inputs));
  const noneKept = items.length > 0 && kept.length === 0 ? absent('filter', 'no item that passes the filter') : undefined;
  return onTheWay(absenceIn(node.condition, items)) ?? noneKept ?? absenceIn(node.right, kept);
}

/** A field is absent only if none of the inputs has it. An empty list has no inputs, so it lacks nothing. */
function absenceIn(node: Node, inputs: readonly PlainJson[]): Absence | undefined {
  if (inputs.length === 0) return undefined;
  switch (node.type) {
    case 'Field': {
      const maps = inputs.flatMap((input) => (isJsonObject(input) ? [input] : []));
      if (maps.some((map) => Object.hasOwn(map, node.name))) return undefined;
      if (itemsOf(inputs).some((item) => isJsonObject(item) && Object.hasOwn(item, node.name)))
        return { kind: 'field', text: `no field ${node.name} in a list (did you mean [].${node.name}?)`, isMisspelt: true, isLast: false };
      return { kind: 'field', isLast: true, ...missingField(node.name, [...new Set(maps.flatMap(Object.keys))]) };
    }
    case 'Index':
      return inputs.some((input) => Array.isArray(input) && input.at(node.value) !== undefined)
        ? undefined
        : absent('item', `no item [${node.value}]`);
    case 'Subexpression':
    case 'IndexExpression':
    case 'Pipe':
      return onTheWay(absenceIn(node.left, inputs)) ?? absenceIn(node.right, valuesOf(node.left, inputs));
    case 'Flatten':
      return inList(node.child, inputs);
    case 'Projection':
      return inList(node.left, inputs) ?? absenceIn(node.right, itemsOf(valuesOf(node.left, inputs)));
    case 'ValueProjection':
      return (
        onTheWay(absenceIn(node.left, inputs)) ?? absenceIn(node.right, itemsOf(valuesOf({ ...node, right: { type: 'Identity' } }, inputs)))
      );
    case 'FilterProjection':
      return inList(node.left, inputs) ?? inFilter(node, inputs);
    case 'Comparator':
      return absenceIn(node.left, inputs) ?? inComparedValue(node.right, inputs);
    case 'OrExpression':
      return (node.left.type === 'Comparator' ? firstIn : inAll)([node.left, node.right], inputs);
    case 'AndExpression':
    case 'Arithmetic':
      return firstIn([node.left, node.right], inputs);
    case 'NotExpression':
      return absenceIn(node.child, inputs);
    case 'MultiSelectList':
      return firstIn(node.children, inputs);
    case 'MultiSelectHash':
      return firstIn(
        node.children.map(({ value }) => value),
        inputs,
      );
    case 'Function':
      return inFunction(node, inputs);
    case 'LetExpression':
      return firstIn(
        node.bindings.map(({ reference }) => reference),
        inputs,
      );
    default:
      return undefined;
  }
}

export function absenceOf(expression: string, json: PlainJson): Absence | undefined {
  try {
    // This search tells the interpreter what `$` refers to.
    TreeInterpreter.search({ type: 'Identity' }, json);
    return absenceIn(compile(expression), [json]);
  } catch {
    // The expression does not apply to this JSON, which the caller learns when it applies it.
    return undefined;
  }
}

function collects(node: Node): boolean {
  if (node.type === 'Pipe' || node.type === 'Subexpression') return collects(node.right);
  return node.type === 'Projection' || node.type === 'ValueProjection' || node.type === 'FilterProjection';
}

/** Whether an expression collects its results in a list, as `data[].id` does. An empty list then means that it found nothing. */
export const collectsResults = (expression: string): boolean => collects(compile(expression));
