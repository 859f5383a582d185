import { createContext, use } from 'react';
import { type Style, styles, type Tone } from '../../terminal/styled-text.ts';
import type { Charset } from '../../terminal/terminal-text.ts';

export interface Theme {
  readonly charset: Charset;
  /** Without colours, bold, underlined and inverse text remain. `faded` is for data that are out of date. */
  readonly colors: 'on' | 'off' | 'faded';
}

export const ThemeContext = createContext<Theme>({ charset: 'unicode', colors: 'on' });

/** The pane with the focus has a border of its own, so that it is plain without colours, too. */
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

/** Gives the properties of a `Text` in a tone. */
export function useStyle(): (tone: Tone) => Style {
  const { colors } = use(ThemeContext);
  return (tone) => {
    if (colors === 'on') return styles[tone];
    const { bold = false, underline = false, inverse = false }: Style = styles[tone];
    return { underline, inverse, ...(colors === 'faded' ? styles.dim : { bold }) };
  };
}
