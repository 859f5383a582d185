import { posix } from 'node:path';
import { layers } from './layers.ts';

interface Import {
  readonly file: string;
  /** A path relative to src/, or a module name such as `node:fs` or `npm:zod`. */
  readonly target: string;
}

/** Maps each directory to the sibling directories it imports, with one example import per edge. */
type FolderGraph = Map<string, Map<string, Import>>;

/** Reports layer violations and import cycles between directories. `sources` is keyed by path relative to src/. */
export function importFaults(sources: ReadonlyMap<string, string>): string[] {
  const imports = [...sources].flatMap(([file, source]) => importsOf(file, source));
  const forbidden = imports.filter((one) => !isAllowed(one));
  return [
    ...forbidden.map((one) => `${describe(one)}, which scripts/imports/layers.ts does not allow`),
    ...circlesOf(folderGraph(imports)).map((circle) =>
      ['import cycle between directories:', ...circle.map(describe)].join('\n  '),
    ),
  ];
}

function describe({ file, target }: Import): string {
  return `src/${file} imports ${target}`;
}

/** Matches every import form that the formatter allows, including type imports. */
const importPattern =
  /(?:^(?:import|export|\}).* from |^import |\b(?:import|require)\(\s*)'([^']+)'/gm;

function importsOf(file: string, source: string): Import[] {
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
 * Each import adds an edge between the two sibling directories where its paths diverge. Imports between a directory and
 * its own subdirectories are ignored.
 */
function folderGraph(imports: readonly Import[]): FolderGraph {
  const graph: FolderGraph = new Map();
  for (const one of imports) {
    const from = one.file.split('/').slice(0, -1);
    const to = one.target.split('/').slice(0, -1);
    const fork = from.findIndex((name, depth) => name !== to[depth]);
    if (fork === -1 || fork === to.length) continue;
    const folder = from.slice(0, fork + 1).join('/');
    const neighbours = graph.get(folder) ?? new Map<string, Import>();
    graph.set(folder, neighbours.set(to.slice(0, fork + 1).join('/'), one));
  }
  return graph;
}

/** Finds the shortest cycle through each directory, then removes that directory to avoid duplicate reports. */
function circlesOf(graph: FolderGraph): Import[][] {
  const circles: Import[][] = [];
  for (const start of graph.keys()) {
    const circle = shortestCircle(graph, start);
    if (circle !== undefined) circles.push(circle);
    graph.delete(start);
  }
  return circles;
}

function shortestCircle(graph: FolderGraph, start: string): Import[] | undefined {
  // Breadth-first search: iterating over a Map also visits entries added along the way.
  const ways = new Map<string, Import[]>([[start, []]]);
  for (const [folder, way] of ways) {
    for (const [next, step] of graph.get(folder) ?? []) {
      if (next === start) return [...way, step];
      if (!ways.has(next)) ways.set(next, [...way, step]);
    }
  }
  return undefined;
}
