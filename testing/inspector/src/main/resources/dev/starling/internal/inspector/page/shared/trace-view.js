// The interactive view of one trace: its statistics, a waterfall that collapses and zooms, and the attributes of the selected span.
import { colour, peerColour } from './colours.js';
import { AXIS, ROW, drawWaterfall, emptyWaterfall, paintOverview, scaleOf } from './draw-trace.js';
import { medianHopNs } from './trace-model.js';
import { element } from './tables.js';
import { millis } from './units.js';

const ROWS_MAX = 500;
const RANGE_MIN_NS = 1000;
const DRAG_PX = 5;

const duration = ns => ns === null ? '–' : millis(ns / 1e6);

function definitions(className, pairs) {
  const list = element('dl', '', className);
  for (const [name, value] of pairs) {
    const pair = element('div');
    pair.append(element('dt', name), element('dd', String(value)));
    list.append(pair);
  }
  return list;
}

function button(text, name, action) {
  const made = element('button', text);
  made.type = 'button';
  made.title = name;
  made.dataset.action = name.toLowerCase().replaceAll(' ', '-');
  if (text !== name) {
    made.setAttribute('aria-label', name);
  }
  made.addEventListener('click', action);
  return made;
}

/** Shows one trace after another. The selection, the zoom and the collapsed spans remain while a trace grows. */
export class TraceView {
  element = element('div', '', 'trace');
  #facts = element('div');
  #overview = element('canvas', '', 'overview');
  #scroller = element('div', '', 'waterfall');
  #bars = emptyWaterfall();
  #omitted = element('p', '', 'note');
  #panel = element('div', '', 'attributes');
  #criticalOnly = Object.assign(element('input'), { type: 'checkbox' });
  #nameOf;
  #id = null;
  #trace = null;
  #rows = [];
  #collapsed = new Set();
  #selected = null;
  #range = null; // [fromNs, toNs], or null for the whole trace.
  #width = 0;

  /** @param nameOf returns the name of a peer */
  constructor(nameOf) {
    this.#nameOf = nameOf;
    const critical = element('label');
    critical.append(this.#criticalOnly, ' Critical path only');
    this.#criticalOnly.addEventListener('change', () => this.#draw());
    const tools = element('div', '', 'buttons');
    tools.append(
      button('Expand all', 'Expand all', () => this.#collapse([])),
      button('Collapse all', 'Collapse all', () => this.#collapse(this.#trace.nodes.filter(node => node.parent && node.children.length))),
      button('+', 'Zoom in', () => this.#zoomBy(.5)), button('−', 'Zoom out', () => this.#zoomBy(2)), button('Reset zoom', 'Reset zoom', () => this.#zoomTo(null)), critical);
    const keys = element('p', '', 'legend');
    for (const [className, text] of [['work', 'span, coloured by peer'], ['transit', 'message in transit (a network hop)'], ['critical', 'critical path']]) {
      const key = element('span');
      key.append(element('i', '', 'sign ' + className), text);
      keys.append(key);
    }
    keys.append(element('span', 'Drag across the bars to zoom.', 'dim'));
    this.#overview.setAttribute('aria-hidden', 'true');
    this.#panel.setAttribute('aria-live', 'polite');
    this.#scroller.append(this.#bars);
    this.element.append(this.#facts, tools, this.#overview, this.#scroller, this.#omitted, keys, this.#panel);
    this.#listen();
  }

  /** Shows an analysed trace. */
  show(id, trace) {
    if (id !== this.#id) {
      this.#id = id;
      this.#collapsed.clear();
      this.#range = null;
      this.#selected = trace.root.span.id;
      this.#scroller.scrollTop = 0;
    }
    this.#trace = trace;
    const failed = trace.nodes.filter(node => node.span.failed).length;
    this.#facts.replaceChildren(definitions('facts', [
      ['Duration', duration(trace.endNs - trace.startNs)], ['Nodes', trace.peers.length], ['Spans', trace.nodes.length], ['Network hops', trace.hops.length],
      ['Depth in hops', trace.depthInHops], ['Median hop', duration(medianHopNs(trace))], ...failed ? [['Failed spans', failed]] : []]));
    this.#draw();
  }

  #listen() {
    // Draw in the next frame, because drawing changes the observed box's height.
    new ResizeObserver(() => requestAnimationFrame(() => this.#scroller.clientWidth !== this.#width && this.#draw())).observe(this.#scroller);
    this.#scroller.addEventListener('scroll', () => this.#pinAxis());
    this.#onDrag(this.#overview, () => scaleOf(this.#whole(), this.#width), () => {});
    this.#onDrag(this.#bars, () => this.#scale(), event => this.#click(event));
    this.#bars.addEventListener('keydown', event => this.#press(event));
    this.#bars.addEventListener('wheel', event => {
      if (event.ctrlKey || event.metaKey) {
        event.preventDefault();
        this.#zoomBy(Math.exp(event.deltaY / 200), this.#scale().timeAt(event.clientX - this.#bars.getBoundingClientRect().left));
      }
    }, { passive: false });
  }

  /** Zooms to the range across which the pointer is dragged. Anything shorter is a click. */
  #onDrag(target, scale, onClick) {
    const brush = element('div', '', 'brush');
    let from = null;
    const xOf = event => event.clientX - target.getBoundingClientRect().left;
    const isDrag = event => from !== null && from >= scale().left - 20 && Math.abs(xOf(event) - from) > DRAG_PX;
    const end = () => { from = null; brush.remove(); };
    target.addEventListener('pointerdown', event => { from = event.button ? null : xOf(event); });
    target.addEventListener('pointermove', event => {
      if (isDrag(event)) {
        target.setPointerCapture(event.pointerId);
        Object.assign(brush.style, {
          left: Math.min(from, xOf(event)) + 'px', width: Math.abs(xOf(event) - from) + 'px', top: this.#overview.offsetTop + 'px',
          height: this.#scroller.offsetTop + this.#scroller.offsetHeight - this.#overview.offsetTop + 'px',
        });
        this.element.append(brush);
      }
    });
    target.addEventListener('pointerup', event => {
      if (isDrag(event)) {
        this.#zoomTo([from, xOf(event)].map(scale().timeAt).sort((one, other) => one - other));
      } else if (from !== null) {
        onClick(event);
      }
      end();
    });
    target.addEventListener('pointercancel', end);
  }

  #click({ target }) {
    const node = this.#rows[target.closest('[data-row]')?.dataset.row];
    if (node) {
      if (target.classList.contains('toggle') && !this.#collapsed.delete(node.span.id)) {
        this.#collapsed.add(node.span.id);
      }
      this.#select(node);
    }
  }

  /** Handles the keys of a tree widget, and those for the zoom. */
  #press(event) {
    const index = Math.max(0, this.#rows.findIndex(node => node.span.id === this.#selected));
    const node = this.#rows[index];
    const isOpen = node.children.length > 0 && !this.#collapsed.has(node.span.id);
    const action = {
      ArrowDown: () => this.#select(this.#rows[index + 1] ?? node), ArrowUp: () => this.#select(this.#rows[index - 1] ?? node),
      Home: () => this.#select(this.#rows[0]), End: () => this.#select(this.#rows.at(-1)),
      ArrowLeft: () => this.#select(isOpen ? this.#collapsed.add(node.span.id) && node : node.parent ?? node),
      ArrowRight: () => this.#select(this.#collapsed.delete(node.span.id) || !isOpen ? node : this.#rows[index + 1] ?? node),
      Enter: () => this.#zoomTo([node.beginNs, node.lastNs]),
      '+': () => this.#zoomBy(.5), '=': () => this.#zoomBy(.5), '-': () => this.#zoomBy(2), 0: () => this.#zoomTo(null),
    }[event.key];
    if (action && !event.ctrlKey && !event.metaKey && !event.altKey) {
      event.preventDefault();
      event.stopPropagation();
      action();
    }
  }

  #select(node) {
    this.#selected = node.span.id;
    this.#draw();
    const top = this.#rows.indexOf(node) * ROW;
    const scroller = this.#scroller;
    scroller.scrollTop = Math.min(top, Math.max(scroller.scrollTop, top + AXIS + ROW - scroller.clientHeight));
  }

  #collapse(nodes) {
    this.#collapsed = new Set(nodes.map(node => node.span.id));
    this.#draw();
  }

  #whole() {
    return [this.#trace.startNs, this.#trace.endNs];
  }

  #scale() {
    return scaleOf(this.#range ?? this.#whole(), this.#width);
  }

  /** Zooms around a time, by default the middle of the selected span if that is in view. */
  #zoomBy(factor, aroundNs) {
    const { fromNs, toNs } = this.#scale();
    const node = this.#rows.find(each => each.span.id === this.#selected);
    const middleNs = node && (node.beginNs + node.endNs) / 2;
    const fixedNs = aroundNs ?? (middleNs >= fromNs && middleNs <= toNs ? middleNs : (fromNs + toNs) / 2);
    this.#zoomTo([fromNs, toNs].map(timeNs => fixedNs + (timeNs - fixedNs) * factor));
  }

  #zoomTo(range) {
    const [startNs, endNs] = this.#whole();
    const lengthNs = range ? Math.max(RANGE_MIN_NS, range[1] - range[0]) : Infinity;
    const fromNs = range && Math.max(startNs, Math.min(range[0], endNs - lengthNs));
    this.#range = lengthNs < endNs - startNs ? [fromNs, fromNs + lengthNs] : null;
    this.#draw();
  }

  #visibleNodes() {
    const { nodes } = this.#trace;
    const visible = [];
    for (let i = 0; i < nodes.length; i += this.#collapsed.has(nodes[i].span.id) ? nodes[i].descendants + 1 : 1) {
      if (nodes[i].isCritical || !this.#criticalOnly.checked) {
        visible.push(nodes[i]);
      }
    }
    return visible;
  }

  #draw() {
    this.#width = this.#scroller.clientWidth;
    if (!this.#trace || !this.#width) {
      return; // The observer draws the view when it appears.
    }
    const visible = this.#visibleNodes();
    this.#rows = visible.slice(0, ROWS_MAX);
    this.#omitted.textContent = visible.length > ROWS_MAX ? `The first ${ROWS_MAX} of ${visible.length} spans are shown. Collapse some, or show only the critical path.` : '';
    const index = Math.max(0, this.#rows.findIndex(node => node.span.id === this.#selected));
    this.#selected = this.#rows[index].span.id;
    const scale = this.#scale();
    this.#bars.replaceChildren(...drawWaterfall(this.#trace, this.#rows, scale, { nameOf: this.#nameOf, collapsed: this.#collapsed, selected: this.#selected }));
    this.#bars.setAttribute('width', this.#width);
    this.#bars.setAttribute('height', AXIS + this.#rows.length * ROW);
    this.#bars.setAttribute('aria-activedescendant', 'span-' + index);
    this.#pinAxis();
    this.#overview.style.width = this.#width + 'px';
    paintOverview(this.#overview, this.#trace, scaleOf(this.#whole(), this.#width), [scale.fromNs, scale.toNs], colour('faint'));
    this.element.querySelector('[data-action=reset-zoom]').disabled = !this.#range;
    this.#describe(this.#rows[index]);
  }

  #pinAxis() {
    this.#bars.lastChild?.setAttribute('transform', `translate(0 ${this.#scroller.scrollTop})`);
  }

  #describe({ span, hop, hopCount, critical, isCritical }) {
    const key = element('i', '', 'key round');
    key.style.background = peerColour(span.peer);
    const title = element('h3');
    title.append(key, ` ${this.#nameOf(span.peer)}: ${span.name}`);
    const criticalNs = critical.reduce((sum, [fromNs, toNs]) => sum + toNs - fromNs, 0);
    const parts = [title, definitions('pairs', [
      ['Starts after', duration(span.startNs - this.#trace.startNs)], ['Duration', duration(span.durationNs)], ['Status', span.failed ? 'failed' : 'ok'],
      ...hop ? [['Network hop', `number ${hopCount}, from ${this.#nameOf(hop.from)}, in ${duration(hop.arrivedNs - hop.sentNs)}`]] : [],
      ['On the critical path', !isCritical ? 'no' : criticalNs ? `yes, for ${duration(criticalNs)}` : 'yes'], ['Span id', span.id],
      ...Object.entries(span.attributes).map(([name, value]) => value ? [name, value] : ['Event', name])])];
    // Unchanged text is left alone, so that it stays selected and is not announced again.
    if (parts.map(part => part.textContent).join('') !== this.#panel.textContent) {
      this.#panel.replaceChildren(...parts);
    }
  }
}
