import { posix } from 'node:path';
import { layers } from './layers.ts';

interface Import {
  readonly file: string;
  /** A path relative to src/, or a module name such as `node:fs` or `npm:zod`. */
  readonly target: string;
}

/** Maps each directory to the sibling directories it imports, with one example import per edge. */
type DirectoryGraph = Map<string, Map<string, Import>>;

/** Reports layer violations and import cycles between directories. `sources` is keyed by path relative to src/. */
export function findImportViolations(sources: ReadonlyMap<string, string>): string[] {
  const imports = [...sources].flatMap(([file, source]) => parseImports(file, source));
  const forbidden = imports.filter((one) => !isAllowed(one));
  return [
    ...forbidden.map((one) => `${describe(one)}, which scripts/imports/layers.ts does not allow`),
    ...findCycles(buildDirectoryGraph(imports)).map((cycle) =>
      ['import cycle between directories:', ...cycle.map(describe)].join('\n  '),
    ),
  ];
}

function describe({ file, target }: Import): string {
  return `src/${file} imports ${target}`;
}

/** Matches every import form that the formatter allows, including type imports. */
const importPattern =
  /(?:^(?:import|export|\}).* from |^import |\b(?:import|require)\(\s*)'([^']+)'/gm;

function parseImports(file: string, source: string): Import[] {
  return Array.from(source.matchAll(importPattern), ([, specifier = '']) => {
    if (specifier.startsWith('.')) return { file, target: posix.join(file, '..', specifier) };
    const name = specifier.split('/', specifier.startsWith('@') ? 2 : 1).join('/');
    return { file, target: name.startsWith('node:') ? name : `npm:${name}` };
  });
}

function isAllowed({ file, target }: Import): boolean {
  const [layer] = Object.entries(layers)
    .filter(([path]) => file.startsWith(path))
    .toSorted(([one], [other]) => other.length - one.length);
  if (layer === undefined) return false;
  const [path, globs] = layer;
  return target.startsWith(path) || globs.some((glob) => posix.matchesGlob(target, glob));
}

/**
 * Builds the import graph between sibling directories. For example, if a/b/x.ts imports a/c/d/y.ts, the graph has an
 * edge from a/b to a/c. Imports between a directory and its own subdirectories are ignored.
 */
function buildDirectoryGraph(imports: readonly Import[]): DirectoryGraph {
  const graph: DirectoryGraph = new Map();
  for (const one of imports) {
    const from = directoriesOf(one.file);
    const to = directoriesOf(one.target);
    const fork = from.findIndex((name, depth) => name !== to[depth]);
    if (fork === -1 || fork === to.length) continue;
    const directory = from.slice(0, fork + 1).join('/');
    const neighbors = graph.get(directory) ?? new Map<string, Import>();
    graph.set(directory, neighbors.set(to.slice(0, fork + 1).join('/'), one));
  }
  return graph;
}

function directoriesOf(path: string): string[] {
  return path.split('/').slice(0, -1);
}

/** Finds the shortest cycle through each directory, then removes that directory to avoid duplicate reports. */
function findCycles(graph: DirectoryGraph): Import[][] {
  const cycles: Import[][] = [];
  for (const start of graph.keys()) {
    const cycle = findShortestCycle(graph, start);
    if (cycle !== undefined) cycles.push(cycle);
    graph.delete(start);
  }
  return cycles;
}

function findShortestCycle(graph: DirectoryGraph, start: string): Import[] | undefined {
  // Breadth-first search: iterating over a Map also visits entries added along the way.
  const routes = new Map<string, Import[]>([[start, []]]);
  for (const [directory, route] of routes) {
    for (const [next, step] of graph.get(directory) ?? []) {
      if (next === start) return [...route, step];
      if (!routes.has(next)) routes.set(next, [...route, step]);
    }
  }
  return undefined;
}
