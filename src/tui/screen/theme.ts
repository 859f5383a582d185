import { createContext, use } from 'react';
import { type Style, styles, type Tone } from '../../terminal/styled-text.ts';
import type { Charset } from '../../terminal/terminal-text.ts';

export interface Theme {
  readonly charset: Charset;
  /** The color mode. `off` still allows bold, underline and inverse text. `faded` is used for stale data. */
  readonly colors: 'on' | 'off' | 'faded';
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

/** Returns a function that maps a tone to `Text` props. */
export function useStyle(): (tone: Tone) => Style {
  const { colors } = use(ThemeContext);
  return (tone) => {
    if (colors === 'on') return styles[tone];
    const { bold = false, underline = false, inverse = false }: Style = styles[tone];
    return { underline, inverse, ...(colors === 'faded' ? styles.dim : { bold }) };
  };
}
