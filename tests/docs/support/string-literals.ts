import { parseAst } from 'rolldown/parseAst';

const MODULE_NAMES = new Set(['ImportDeclaration', 'ExportAllDeclaration', 'ExportNamedDeclaration', 'ImportExpression']);

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> => typeof value === 'object' && value !== null;

/** Returns the text of a template literal, with an ellipsis for each substitution. */
const templateText = (quasis: unknown): string =>
  (Array.isArray(quasis) ? quasis : [])
    .map((part: unknown) => (isRecord(part) && isRecord(part['value']) ? String(part['value']['cooked']) : ''))
    .join('…');

/** Returns every string and template literal of a TypeScript file, except the module names of imports and exports. */
export function stringLiterals(source: string): readonly string[] {
  const found: string[] = [];
  const visit = (node: unknown): void => {
    if (Array.isArray(node)) {
      node.forEach(visit);
      return;
    }
    if (!isRecord(node)) return;
    const { type } = node;
    if (type === 'Literal' && typeof node['value'] === 'string') found.push(node['value']);
    if (type === 'TemplateLiteral') found.push(templateText(node['quasis']));
    const hasModuleName = typeof type === 'string' && MODULE_NAMES.has(type);
    for (const [key, child] of Object.entries(node)) if (!(hasModuleName && key === 'source')) visit(child);
  };
  visit(parseAst(source, { lang: 'ts' }).body);
  return found;
}
