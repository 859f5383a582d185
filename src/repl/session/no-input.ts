import { Readable } from 'node:stream';
import { MokvError } from '../../shared/errors.ts';

/** Creates a stdin that fails when read. An empty stream would be mistaken for an empty value. */
export function noInput(message: string, hint = 'specify a value or a file'): Readable {
  return new Readable({
    read() {
      this.destroy(new MokvError('USAGE', message, { hint }));
    },
  });
}
