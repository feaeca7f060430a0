/** The two outputs for drawing the sequence: a canvas for the screen and SVG for exports. Both look the same. */

import { TextFile } from '../util/textFile.ts';
import type { Box } from './labelSpace.ts';

export interface Pen {
  line(from: readonly [number, number], to: readonly [number, number], style: LineStyle): void;
  /** An SVG path around a point. */
  mark(path: string, at: readonly [number, number], color: string, hollow: boolean): void;
  text(text: string, at: readonly [number, number], style: TextStyle): void;
  fill(box: Box, color: string, opacity?: number): void;
}

export interface LineStyle {
  readonly color: string;
  readonly width: number;
  readonly dashes: readonly number[];
}

export interface TextStyle {
  readonly color: string;
  readonly size: number;
  readonly align: 'start' | 'middle' | 'end';
  readonly bold: boolean;
  readonly mono: boolean;
}

const SANS = 'system-ui, sans-serif';
const MONO = 'ui-monospace, Menlo, Consolas, "DejaVu Sans Mono", monospace';

export class CanvasPen implements Pen {
  readonly #context: CanvasRenderingContext2D;

  constructor(context: CanvasRenderingContext2D) {
    this.#context = context;
  }

  line(from: readonly [number, number], to: readonly [number, number], style: LineStyle): void {
    const context = this.#context;
    context.strokeStyle = style.color;
    context.lineWidth = style.width;
    context.setLineDash([...style.dashes]);
    context.beginPath();
    context.moveTo(...from);
    context.lineTo(...to);
    context.stroke();
  }

  mark(path: string, at: readonly [number, number], color: string, hollow: boolean): void {
    const context = this.#context;
    context.save();
    context.translate(...at);
    const shape = new Path2D(path);
    context.setLineDash([]);
    if (hollow) {
      context.strokeStyle = color;
      context.lineWidth = 1.5;
      context.stroke(shape);
    } else {
      context.fillStyle = color;
      context.fill(shape);
    }
    context.restore();
  }

  text(text: string, at: readonly [number, number], style: TextStyle): void {
    const context = this.#context;
    context.fillStyle = style.color;
    context.font = `${style.bold ? '650 ' : ''}${style.size}px ${style.mono ? MONO : SANS}`;
    context.textAlign = style.align === 'middle' ? 'center' : style.align;
    context.textBaseline = 'middle';
    context.fillText(text, ...at);
  }

  fill({ left, right, top, bottom }: Box, color: string, opacity = 1): void {
    this.#context.globalAlpha = opacity;
    this.#context.fillStyle = color;
    this.#context.fillRect(left, top, right - left, bottom - top);
    this.#context.globalAlpha = 1;
  }
}

export class SvgPen implements Pen {
  readonly #drawn = new TextFile();

  line(
    [x1, y1]: readonly [number, number],
    [x2, y2]: readonly [number, number],
    style: LineStyle,
  ): void {
    const dashes = style.dashes.length > 0 ? ` stroke-dasharray="${style.dashes.join(' ')}"` : '';
    this.#drawn.add(
      `<line x1="${round(x1)}" y1="${round(y1)}" x2="${round(x2)}" y2="${round(y2)}" stroke="${style.color}" stroke-width="${style.width}"${dashes}/>`,
    );
  }

  mark(path: string, [x, y]: readonly [number, number], color: string, hollow: boolean): void {
    const paint = hollow ? `fill="none" stroke="${color}" stroke-width="1.5"` : `fill="${color}"`;
    this.#drawn.add(`<path d="${path}" transform="translate(${round(x)} ${round(y)})" ${paint}/>`);
  }

  text(text: string, [x, y]: readonly [number, number], style: TextStyle): void {
    const family = style.mono ? 'monospace' : 'sans-serif';
    const weight = style.bold ? ' font-weight="650"' : '';
    this.#drawn.add(
      `<text x="${round(x)}" y="${round(y)}" fill="${style.color}" font-size="${style.size}" font-family="${family}"${weight} text-anchor="${style.align}" dominant-baseline="central">${escaped(text)}</text>`,
    );
  }

  fill({ left, right, top, bottom }: Box, color: string, opacity = 1): void {
    const sheer = opacity < 1 ? ` fill-opacity="${opacity}"` : '';
    this.#drawn.add(
      `<rect x="${round(left)}" y="${round(top)}" width="${round(right - left)}" height="${round(bottom - top)}" fill="${color}"${sheer}/>`,
    );
  }

  /** `headHeight`: the height of the part above 0. */
  file(width: number, height: number, headHeight: number, ground: string): Blob {
    const type = 'image/svg+xml';
    const size = `width="${width}" height="${height + headHeight}"`;
    const head = `<svg xmlns="http://www.w3.org/2000/svg" ${size} viewBox="0 ${-headHeight} ${width} ${height + headHeight}"><rect y="${-headHeight}" ${size} fill="${ground}"/>`;
    return new Blob([head, this.#drawn.blob(type), '</svg>'], { type });
  }
}

const round = (value: number): string => String(Math.round(value * 100) / 100);

const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
};
/** Needed since labels contain paths of nodes, which can be any text. */
const escaped = (text: string): string => text.replace(/[&<>"]/g, (each) => ENTITIES[each] ?? each);
