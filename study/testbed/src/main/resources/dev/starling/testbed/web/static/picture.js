// Exports views as SVG with real text, or as PNG at twice the resolution.
import { svgElement } from './parts.js';

const escape = text => String(text).replace(/[&<>"]/g, letter => ({ '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' })[letter]);
const short = number => Math.round(number * 100) / 100;

/** Implements the subset of the canvas context that the views use, and writes SVG. */
export class SvgContext {
  constructor(width, height, ground) {
    Object.assign(this, { width, height, parts: [`<rect width="100%" height="100%" fill="${ground}"/>`], path: '', dash: [], globalAlpha: 1, lineWidth: 1, fillStyle: '#000', strokeStyle: '#000', font: '11px sans-serif', textAlign: 'left' });
  }

  setTransform() {}
  clearRect() {}
  save() {}

  clip() {
    this.parts.push(`<clipPath id="frame"><path d="${this.path}"/></clipPath><g clip-path="url(#frame)">`);
    this.clipped = true;
  }

  restore() {
    if (this.clipped) {
      this.parts.push('</g>');
      this.clipped = false;
    }
  }

  setLineDash(dash) { this.dash = dash; }
  beginPath() { this.path = ''; }
  moveTo(x, y) { this.path += `M${short(x)} ${short(y)}`; }
  lineTo(x, y) { this.path += `L${short(x)} ${short(y)}`; }
  closePath() { this.path += 'Z'; }
  rect(x, y, width, height) { this.path += `M${short(x)} ${short(y)}h${short(width)}v${short(height)}h${short(-width)}Z`; }

  arc(x, y, r) {
    this.path += `M${short(x + r)} ${short(y)}a${r} ${r} 0 1 1 ${short(-2 * r)} 0a${r} ${r} 0 1 1 ${short(2 * r)} 0Z`;
  }

  stroke() {
    if (this.path) {
      const dash = this.dash.length ? ` stroke-dasharray="${this.dash.join(' ')}"` : '';
      this.parts.push(`<path d="${this.path}" fill="none" stroke="${this.strokeStyle}" stroke-width="${this.lineWidth}" opacity="${short(this.globalAlpha)}"${dash}/>`);
    }
  }

  fill() {
    if (this.path) {
      this.parts.push(`<path d="${this.path}" fill="${this.fillStyle}" opacity="${short(this.globalAlpha)}"/>`);
    }
  }

  fillRect(x, y, width, height) {
    this.parts.push(`<rect x="${short(x)}" y="${short(y)}" width="${short(width)}" height="${short(height)}" fill="${this.fillStyle}" opacity="${short(this.globalAlpha)}"/>`);
  }

  /** Estimates the width of a text. */
  measureText(text) { return { width: .56 * text.length * parseFloat(/[\d.]+(?=px)/.exec(this.font)) }; }

  text(text, x, y, paint) {
    const anchor = { center: 'middle', right: 'end' }[this.textAlign] ?? 'start';
    this.parts.push(`<text x="${short(x)}" y="${short(y)}" text-anchor="${anchor}" style="font:${escape(this.font)}" ${paint}>${escape(text)}</text>`);
  }

  fillText(text, x, y) { this.text(text, x, y, `fill="${this.fillStyle}" opacity="${short(this.globalAlpha)}"`); }
  strokeText(text, x, y) { this.text(text, x, y, `fill="none" stroke="${this.strokeStyle}" stroke-width="${this.lineWidth}"`); }

  toString() {
    return `<svg xmlns="http://www.w3.org/2000/svg" width="${this.width}" height="${this.height}" viewBox="0 0 ${this.width} ${this.height}">${this.parts.join('\n')}</svg>`;
  }
}

/** Returns a canvas with twice the resolution. */
export function fineCanvas(width, height, ground) {
  const canvas = document.createElement('canvas');
  canvas.width = 2 * width;
  canvas.height = 2 * height;
  const context = canvas.getContext('2d');
  context.fillStyle = ground;
  context.fillRect(0, 0, canvas.width, canvas.height);
  return [canvas, context];
}

/** Serializes an SVG element with its computed styles inlined. */
export function standalone(svg, ground) {
  const copy = svg.cloneNode(true);
  const originals = [svg, ...svg.querySelectorAll('*')];
  [copy, ...copy.querySelectorAll('*')].forEach((element, index) => {
    const style = getComputedStyle(originals[index]);
    for (const name of ['fill', 'stroke', 'stroke-width', 'stroke-dasharray', 'font-size', 'font-family', 'font-weight', 'text-anchor', 'dominant-baseline', 'paint-order', 'opacity']) {
      element.setAttribute(name, style.getPropertyValue(name));
    }
    element.removeAttribute('class');
  });
  copy.setAttribute('width', svg.clientWidth);
  copy.setAttribute('height', svg.clientHeight);
  copy.prepend(svgElement('rect', { width: '100%', height: '100%', fill: ground }));
  return new XMLSerializer().serializeToString(copy);
}

function outline(element) {
  const [x, y, width, height, r, cx, cy, x1, y1, x2, y2] = ['x', 'y', 'width', 'height', 'r', 'cx', 'cy', 'x1', 'y1', 'x2', 'y2'].map(name => Number(element.getAttribute(name)));
  const path = new Path2D(element.hasAttribute('points') ? 'M' + element.getAttribute('points') : element.getAttribute('d') ?? '');
  if (element.tagName === 'rect') {
    path.rect(x, y, width, height);
  } else if (element.tagName === 'circle') {
    path.arc(cx, cy, r, 0, 2 * Math.PI);
  } else if (element.tagName === 'line') {
    path.moveTo(x1, y1);
    path.lineTo(x2, y2);
  }
  return path;
}

/** Paints an SVG element on a canvas directly, because the page may load only its own images. */
export function painted(svg, ground) {
  const [canvas, context] = fineCanvas(svg.clientWidth, svg.clientHeight, ground);
  for (const element of svg.querySelectorAll('line, polyline, rect, path, circle, text')) {
    const { fill, stroke, strokeWidth, strokeDasharray, fontSize, fontFamily, textAnchor, dominantBaseline, opacity } = getComputedStyle(element);
    const { a, b, c, d, e, f } = element.getCTM();
    context.setTransform(2 * a, 2 * b, 2 * c, 2 * d, 2 * e, 2 * f);
    Object.assign(context, { fillStyle: fill, strokeStyle: stroke, lineWidth: parseFloat(strokeWidth), font: `${fontSize} ${fontFamily}`, textAlign: { middle: 'center', end: 'right' }[textAnchor] ?? 'left' });
    Object.assign(context, { globalAlpha: opacity, textBaseline: dominantBaseline === 'central' ? 'middle' : 'alphabetic' });
    if (element.tagName === 'text') {
      context.fillText(element.textContent, Number(element.getAttribute('x')), Number(element.getAttribute('y')));
      continue;
    }
    const path = outline(element);
    context.setLineDash(strokeDasharray.split(',').map(parseFloat).filter(Number.isFinite));
    if (fill !== 'none') {
      context.fill(path);
    }
    if (stroke !== 'none') {
      context.stroke(path);
    }
  }
  return canvas;
}
