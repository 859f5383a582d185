import { posix } from 'node:path';
import { layers } from './layers.ts';

interface Import {
  readonly file: string;
  /** A path below src/, or a name such as `node:fs` or `npm:zod`. */
  readonly target: string;
}

/** For each folder, the neighbours that it imports, each with one import that shows it. */
type FolderGraph = Map<string, Map<string, Import>>;

/** Describes each import that the layers forbid, and each circle of folders. `sources` are by their path below src/. */
export function importFaults(sources: ReadonlyMap<string, string>): string[] {
  const imports = [...sources].flatMap(([file, source]) => importsOf(file, source));
  const forbidden = imports.filter((one) => !isAllowed(one));
  return [
    ...forbidden.map((one) => `${describe(one)}, which scripts/imports/layers.ts does not allow`),
    ...circlesOf(folderGraph(imports)).map((circle) =>
      ['folders import each other:', ...circle.map(describe)].join('\n  '),
    ),
  ];
}

function describe({ file, target }: Import): string {
  return `src/${file} imports ${target}`;
}

/** The formatter leaves no other way to write an import. Those of types count too. */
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

/** An import counts for the two folders at which the paths part. A folder and one inside it may import each other. */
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

/** Finds the shortest circle through each folder, and then takes the folder out, so that no circle is found twice. */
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
  // The loop also visits what it adds to the map, so the search is breadth-first.
  const ways = new Map<string, Import[]>([[start, []]]);
  for (const [folder, way] of ways) {
    for (const [next, step] of graph.get(folder) ?? []) {
      if (next === start) return [...way, step];
      if (!ways.has(next)) ways.set(next, [...way, step]);
    }
  }
  return undefined;
}
