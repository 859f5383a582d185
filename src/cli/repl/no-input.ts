import { Readable } from 'node:stream';
import { MokvError } from '../../shared/errors.ts';

/** A stdin that fails when it is read. A command would take an empty one for an empty value. */
export function noInput(why: string, hint = 'give a value or a file'): Readable {
  return new Readable({
    read() {
      this.destroy(new MokvError('USAGE', why, { hint }));
    },
  });
}
