import { join } from 'node:path';
import type { Package } from '../surface/checkout.js';
import { TypeComparison } from './compare-types.js';
import { ts } from './compiler.js';
import { isListOfValues } from './type-kinds.js';

/** Users provide these types by convention, as exports of their own package, so no function signature shows them as inputs. */
const PROVIDED_BY_USERS = ['CommandPackage'];
/** Users only write these types, as function arguments. */
const ONLY_WRITTEN = /Options$/;

const options = (root: string): ts.CompilerOptions => ({
  module: ts.ModuleKind.NodeNext,
  moduleResolution: ts.ModuleResolutionKind.NodeNext,
  target: ts.ScriptTarget.ES2023,
  lib: ['lib.es2023.d.ts', 'lib.esnext.disposable.d.ts', 'lib.dom.d.ts'],
  strict: true,
  skipLibCheck: true,
  types: ['node'],
  typeRoots: [join(root, 'node_modules', '@types')],
  noEmit: true,
});

/** Returns the exports of an entry point, keyed by the names that users import. */
function exportsOf(checker: ts.TypeChecker, module: ts.Symbol): ReadonlyMap<string, ts.Symbol> {
  return new Map(
    checker
      .getExportsOfModule(module)
      .map((symbol) => [symbol.name, (symbol.flags & ts.SymbolFlags.Alias) === 0 ? symbol : checker.getAliasedSymbol(symbol)]),
  );
}

function compareSymbols(
  checker: ts.TypeChecker,
  comparison: TypeComparison,
  released: ts.Symbol,
  today: ts.Symbol,
  name: string,
): readonly string[] {
  const has = (symbol: ts.Symbol, flag: ts.SymbolFlags): boolean => (symbol.flags & flag) !== 0;
  const values = !has(released, ts.SymbolFlags.Value)
    ? []
    : has(today, ts.SymbolFlags.Value)
      ? comparison.compare(checker.getTypeOfSymbol(released), checker.getTypeOfSymbol(today), 'read', name)
      : [`${name} is only a type`];
  if (!has(released, ts.SymbolFlags.Type)) return values;
  if (!has(today, ts.SymbolFlags.Type)) return [...values, `${name} is no type`];
  const [before, now] = [checker.getDeclaredTypeOfSymbol(released), checker.getDeclaredTypeOfSymbol(today)];
  if (ONLY_WRITTEN.test(name)) return [...values, ...comparison.compare(before, now, 'filled', name)];
  const isWritten = PROVIDED_BY_USERS.includes(name) || isListOfValues(before);
  const filled = isWritten ? comparison.compare(before, now, 'filled', name) : [];
  return [...values, ...comparison.compare(before, now, 'read', name), ...filled];
}

/** Returns the import specifier of a package's entry point. */
const specifierOf = (name: string, entry: string): string => (entry === 'index' ? name : `${name}/${entry}`);

/**
 * Compares the released exports, as {@link typesOf} stored them, with the current ones.
 * @param released the declaration file of each package, keyed by package name
 * @returns the exports that were removed or narrowed
 */
export function comparePackages(released: Readonly<Record<string, string>>, today: readonly Package[], root: string): readonly string[] {
  const entries = new Map(
    today.flatMap(({ name, entries }) => entries.map((entry) => [specifierOf(name, entry.name.replaceAll('-', '_')), entry.types])),
  );
  const program = ts.createProgram([...Object.values(released), ...entries.values()], options(root));
  const checker = program.getTypeChecker();
  const moduleOf = (file: string): ts.Symbol => {
    const source = program.getSourceFile(file);
    const symbol = source && checker.getSymbolAtLocation(source);
    if (symbol === undefined) throw new Error(`Failed to read the types in ${file}: it is no module. Please run npm run build.`);
    return symbol;
  };
  const comparison = new TypeComparison(checker);
  return Object.entries(released).flatMap(([name, file]) => {
    const namespaces = checker.getExportsOfModule(moduleOf(file)).filter(({ flags }) => (flags & ts.SymbolFlags.Namespace) !== 0);
    return namespaces.flatMap((namespace) => {
      const specifier = specifierOf(name, namespace.name);
      const types = entries.get(specifier);
      if (types === undefined) return [`${specifier} is gone`];
      const now = exportsOf(checker, moduleOf(types));
      const found = [...exportsOf(checker, namespace)].flatMap(([exported, symbol]) => {
        const other = now.get(exported);
        return other === undefined ? [`${exported} is gone`] : compareSymbols(checker, comparison, symbol, other, exported);
      });
      return [...new Set(found)].map((text) => `${specifier}: ${text}`);
    });
  });
}
