import { ts } from './compiler.js';

const isNothing = (type: ts.Type): boolean => (type.flags & (ts.TypeFlags.Undefined | ts.TypeFlags.Null | ts.TypeFlags.Void)) !== 0;

/** The members of a union, split into plain values and objects. Only objects are compared property by property. */
export interface Members {
  readonly plain: readonly ts.Type[];
  readonly objects: readonly ts.Type[];
}

export const isAnything = (type: ts.Type): boolean => (type.flags & (ts.TypeFlags.Any | ts.TypeFlags.Unknown)) !== 0;

export const isUnknown = (type: ts.Type): boolean => (type.flags & ts.TypeFlags.Unknown) !== 0;

const isNoInfer = (type: ts.Type): type is ts.SubstitutionType => (type.flags & ts.TypeFlags.Substitution) !== 0;

/** Tests for `never`, including `NoInfer<T>` where `T` defaults to `never`. */
export function isNever(type: ts.Type): boolean {
  const given = isNoInfer(type) ? (type.baseType.getDefault() ?? type) : type;
  return (given.flags & ts.TypeFlags.Never) !== 0;
}

/** Tests for a type parameter, or a type that is unknown until a generic is instantiated. */
export const isParameter = (type: ts.Type): boolean => (type.flags & (ts.TypeFlags.InstantiableNonPrimitive | ts.TypeFlags.Index)) !== 0;

export const isReference = (type: ts.Type): type is ts.TypeReference => 'target' in type;

const isObject = (type: ts.Type): boolean => (type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection)) !== 0;

/** Intersections such as `string & {}` count as plain values. */
const isPlain = (type: ts.Type): boolean =>
  !isObject(type) || (type.isIntersection() && type.types.some((part) => (part.flags & ts.TypeFlags.StringLike) !== 0));

export function membersOf(type: ts.Type): Members {
  const all = type.isUnion() ? type.types : [type];
  return { plain: all.filter(isPlain), objects: all.filter((one) => !isPlain(one)) };
}

const isLiteral = (type: ts.Type): boolean => (type.flags & (ts.TypeFlags.Literal | ts.TypeFlags.EnumLiteral)) !== 0 && !isNothing(type);

/** Tests for a union of literals, such as `'error' | 'warning'`. */
export function isListOfValues(type: ts.Type): boolean {
  const { plain, objects } = membersOf(type);
  return objects.length === 0 && plain.length > 0 && plain.every(isLiteral);
}

/** Tests whether both are literals of the same primitive type, such as `'a'` and `'b'`. */
export const isOfOneKind = (one: ts.Type, other: ts.Type): boolean =>
  isLiteral(one) && isLiteral(other) && (one.flags & ~ts.TypeFlags.EnumLiteral) === (other.flags & ~ts.TypeFlags.EnumLiteral);

const HIDDEN = ts.ModifierFlags.Private | ts.ModifierFlags.Protected;

const isHidden = (declaration: ts.Declaration): boolean => {
  const name = ts.getNameOfDeclaration(declaration);
  return (ts.getCombinedModifierFlags(declaration) & HIDDEN) !== 0 || (name !== undefined && ts.isPrivateIdentifier(name));
};

/** Returns the public properties of a type. */
export const propertiesOf = (checker: ts.TypeChecker, type: ts.Type): readonly ts.Symbol[] =>
  checker.getPropertiesOfType(type).filter(({ declarations = [] }) => !declarations.some(isHidden));

/** Tests whether a type comes from the standard library or a third-party package. */
export const isForeign = (type: ts.Type): boolean =>
  type.symbol?.declarations?.some((one) => {
    const { fileName } = one.getSourceFile();
    return /\/node_modules\//.test(fileName) && !/\/node_modules\/(aisbf-check|fake-aisbf)[^/]*\//.test(fileName);
  }) ?? false;
