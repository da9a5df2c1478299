/**
 * Finds declarations in the sources by their names, with TypeScript's parser.
 *
 * @module
 */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as ts from 'typescript/ast';
import { API } from 'typescript/sync';

/** A name that a file imports or exports, and the file that it comes from. */
interface Link {
  readonly name: string;
  readonly file: string;
  readonly isExportedValue: boolean;
}

export interface Declaration {
  readonly name: string;
  readonly file: string;
  readonly node: ts.Node;
}

export class DeclarationReader {
  readonly #api = new API();
  readonly #files = new Map<string, readonly ts.Node[]>();

  /** Returns the functions, classes and constants that a file exports. */
  valuesOf(file: string): readonly Declaration[] {
    const statements = this.#statementsOf(file);
    const own = statements.filter(node => /^export (?!type|interface)/.test(node.getText()));
    const links = statements.flatMap(node => linksOf(node, file)).filter(link => link.isExportedValue);
    const names = [...own.flatMap(node => declaredName(node) ?? []), ...links.map(({ name }) => name)];
    return names.flatMap(name => this.find(name, file) ?? []);
  }

  /** Returns what a name means in a file. Null for a name of JavaScript, of Node.js or of a package. */
  find(name: string, file: string): Declaration | null {
    const statements = this.#statementsOf(file);
    const node = statements.find(statement => declaredName(statement) === name);
    if (node !== undefined) return { name, file, node };
    const link = statements.flatMap(statement => linksOf(statement, file)).find(each => each.name === name);
    return link === undefined ? null : this.find(name, link.file);
  }

  /** Ends the process of the parser. */
  close(): void {
    this.#api.close();
  }

  #statementsOf(file: string): readonly ts.Node[] {
    const known = this.#files.get(file);
    if (known !== undefined) return known;
    const text = readFileSync(file, 'utf8').replaceAll('\r\n', '\n');
    const statements = [...this.#api.createSourceFile(file, text).sourceFile.statements];
    this.#files.set(file, statements);
    return statements;
  }
}

function declaredName(node: ts.Node): string | undefined {
  if (ts.isVariableStatement(node)) return node.declarationList.declarations[0]?.name.getText();
  const isNamed =
    ts.isFunctionDeclaration(node) ||
    ts.isClassDeclaration(node) ||
    ts.isInterfaceDeclaration(node) ||
    ts.isTypeAliasDeclaration(node);
  return isNamed ? node.name?.text : undefined;
}

function linksOf(node: ts.Node, from: string): readonly Link[] {
  if (!ts.isImportDeclaration(node) && !ts.isExportDeclaration(node)) return [];
  const path = node.moduleSpecifier?.getText().slice(1, -1) ?? '';
  const list = ts.isImportDeclaration(node) ? node.importClause?.namedBindings : node.exportClause;
  if (!path.startsWith('.') || list === undefined) return [];
  if (!ts.isNamedImports(list) && !ts.isNamedExports(list)) return [];
  const file = join(dirname(from), path.replace(/\.js$/, '.ts'));
  const exportsValues = ts.isExportDeclaration(node) && !node.isTypeOnly;
  return [...list.elements].map(({ name, isTypeOnly }) => ({
    name: name.text,
    file,
    isExportedValue: exportsValues && !isTypeOnly,
  }));
}
