// Holds a dashboard against the types that Grafana publishes of what it loads: node dashboard.mjs FILE
// Prints each difference, and ends with 1 where there is one.
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';

const name = fileURLToPath(new URL('dashboard.ts', import.meta.url));
const source = `
import type { Dashboard } from '@grafana/schema';
// JSON has the values of enums, not their names.
type Json<T> = T extends string ? \`\${T}\` : T extends object ? { [K in keyof T]: Json<T[K]> } : T;
export const dashboard: Json<Dashboard> = ${readFileSync(process.argv[2], 'utf8')};`;

const options = { strict: true, skipLibCheck: true, types: [], module: ts.ModuleKind.Preserve };
const host = ts.createCompilerHost(options);
const read = host.readFile;
host.readFile = (file) => (file === name ? source : read(file));
const found = ts.getPreEmitDiagnostics(ts.createProgram([name], options, host));
process.stdout.write(ts.formatDiagnostics(found, host));
process.exitCode = found.length === 0 ? 0 : 1;
