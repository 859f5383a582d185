import { createContext, use } from 'react';
import { type Style, styles, type Tone } from '../../terminal/styled-text.ts';
import { type Charset, graphemesOf, widthOf } from '../../terminal/terminal-text.ts';

export interface Theme {
  readonly charset: Charset;
  /** The color mode. `off` still allows bold, underline and inverse text. `faded` is used for stale data. */
  readonly colors: 'on' | 'off' | 'faded';
  /** Whether a dialog may be drawn over the text. */
  readonly isCovered?: boolean;
}

export const ThemeContext = createContext<Theme>({ charset: 'unicode', colors: 'on' });

/** The focused pane has a distinct border, so that focus is visible without color. */
const glyphs = {
  unicode: { cursor: '▸', border: 'round', focusBorder: 'bold' },
  ascii: {
    cursor: '>',
    border: 'classic',
    focusBorder: {
      topLeft: '#',
      top: '=',
      topRight: '#',
      left: '#',
      bottomLeft: '#',
      bottom: '=',
      bottomRight: '#',
      right: '#',
    },
  },
} as const;

export function useGlyphs(): (typeof glyphs)[Charset] {
  return glyphs[use(ThemeContext).charset];
}

/**
 * Returns a function that makes escaped text safe to draw over. Ink shifts the rest of a row if a dialog covers part of
 * a character that is wider than two cells, as some Indic syllables are, so those turn into dots.
 */
export function useCoverable(): (text: string) => string {
  const { isCovered } = use(ThemeContext);
  const narrow = (one: string): string => (widthOf(one) > 2 ? '·'.repeat(widthOf(one)) : one);
  return (text) =>
    isCovered && /\P{ASCII}/u.test(text) ? graphemesOf(text).map(narrow).join('') : text;
}

/** Returns a function that maps a tone to `Text` props. */
export function useStyle(): (tone: Tone) => Style {
  const { colors } = use(ThemeContext);
  return (tone) => {
    if (colors === 'on') return styles[tone];
    const { bold = false, underline = false, inverse = false }: Style = styles[tone];
    return { underline, inverse, ...(colors === 'faded' ? styles.dim : { bold }) };
  };
}
