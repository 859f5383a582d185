import { type Plugin, rolldown } from 'rolldown';

/**
 * A client writes requests and reads answers: it takes along only these halves of the generated code. A bundler
 * cannot tell them apart, for they are properties of one object.
 */
export function usedMessages(entry: string): Plugin {
  return {
    name: 'used-messages',
    transform: {
      filter: { id: messagesFile },
      handler: async (code) => withoutUnused(code, await codecsOf(entry)),
    },
  };
}

const messagesFile = /\/gen\/messages\.js$/;

/** E.g. `api.GetRequest.encode`. */
const codecName = /\b(?:api|mokv|google|grpc)(?:\.\w+)+\.(?:encode|decode)\b/g;

/** Matches a codec in the generated code, with the comment that names its message. */
const codec =
  /^ *\/\*\*(?:(?!\*\/)[\s\S])*@memberof (\S+)\n(?:(?!\*\/)[\s\S])*\*\/\n( *)\w+\.(encode|decode|create) = function[\s\S]*?^\2\};\n/gm;

/** Matches a whole message, with its enumerations. */
const message =
  /^( *)\w+\.\w+ = \(function\(\) \{\n\n *\/\*\*\n *\* Properties of [\s\S]*?^\1\}\)\(\);\n/gm;

function withoutUnused(code: string, asked: readonly string[]): string {
  const codecs = new Map(
    [...code.matchAll(codec)].map(([text, type, , name]) => [`${type}.${name}`, text]),
  );
  const used = new Set(asked);
  // The loop also visits the names that it adds to the set.
  for (const name of used) {
    for (const [inner] of codecs.get(name)?.matchAll(codecName) ?? []) used.add(inner);
  }
  return code
    .replaceAll(codec, (text, type: string, _indent, name: string) =>
      used.has(`${type}.${name}`) ? text : '',
    )
    .replaceAll(message, (text) =>
      /\.\w+ = \(?function/.test(text.slice(text.indexOf('{'))) ? text : '',
    );
}

/** Finds the codecs that the bundled code of this entry names, directly or in a table of methods. */
async function codecsOf(entry: string): Promise<string[]> {
  const bundle = await rolldown({
    input: entry,
    platform: 'node',
    external: [/^[^./]/, messagesFile],
  });
  const { output } = await bundle.generate({ format: 'es', codeSplitting: false });
  const { code } = output[0];
  const methods = code.matchAll(/"\/[\w.]+\/\w+",\s*([\w.]+),\s*([\w.]+)/g);
  return [
    ...[...code.matchAll(codecName)].map(([name]) => name),
    ...[...methods].flatMap(([, request, answer]) => [`${request}.encode`, `${answer}.decode`]),
  ];
}
