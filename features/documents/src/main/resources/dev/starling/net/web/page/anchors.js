// Describes a position by the element or the character under it, so that it means the same in a window of any size.
// docs/protocol/rooms.md specifies the bytes.

const PAGE = 0, ELEMENT = 1, CHARACTER = 2
const BYTES_MAX = 64, POSITION_BYTES = 5, SHARE_MAX = 65535
/** Short pages count as equally high, so the window's height moves no cursor on the background. */
const PAGE_PIXELS_MIN = 4096
const KINDS = 32, ID_HASHES = 2 ** 28, TEXT_HASHES = 2 ** 14, HASHED_CHARS = 64

/**
 * The elements whose descendants differ between visitors, such as an editor that renders only its visible lines. Each has
 * `indexAt(x, y)`, which returns the nearest position in its text, and `rectOf(index)`, which returns a character's box or null.
 */
export const virtualTexts = new WeakMap()

/** FNV-1a over code points. */
const hash = text => [...text].reduce((sum, letter) => Math.imul(sum ^ letter.codePointAt(0), 0x01000193), 0x811c9dc5) >>> 0
const varint = number => (number < 128 ? [number] : [(number % 128) | 128, ...varint(Math.floor(number / 128))])

function readVarints(bytes) {
  const numbers = []
  let number = 0, unit = 1
  for (const byte of bytes) {
    number += (byte & 127) * unit
    unit *= 128
    if (byte > 127) continue
    numbers.push(number)
    number = 0
    unit = 1
  }
  return numbers
}

// ---- elements

const parentOf = element => element.parentElement ?? element.parentNode?.host
const childrenOf = element => [...(element.shadowRoot?.children ?? []), ...element.children]
/** A form's property `id` may be one of its fields. */
const idOf = element => element.getAttribute('id') ?? ''
const hasUniqueId = element => document.getElementById(idOf(element)) === element
/** Only siblings of the same kind are counted, so that a banner that one visitor has dismissed shifts few others. */
const kindOf = element => (2 * hash(element.localName) + (idOf(element) ? 1 : 0)) % KINDS
const siblingsOfKind = (parent, kind) => childrenOf(parent).filter(child => kindOf(child) === kind)
const textNodesOf = element => [...element.childNodes].filter(node => node.nodeType === Node.TEXT_NODE)
const textHashOf = element => hash(textNodesOf(element)[0]?.data.slice(0, HASHED_CHARS) ?? '') % TEXT_HASHES

function lineageOf(element) {
  const lineage = []
  for (let at = element; at && at !== document.documentElement; at = parentOf(at)) lineage.unshift(at)
  return lineage
}

/** Returns the depth and the hash of the nearest id, the hash of the element's text, and the steps from the root. */
function pathOf(element) {
  const lineage = lineageOf(element), depth = lineage.findLastIndex(hasUniqueId) + 1
  const steps = lineage.map(step => siblingsOfKind(parentOf(step), kindOf(step)).indexOf(step) * KINDS + kindOf(step))
  return [depth, depth && hash(idOf(lineage[depth - 1])) % ID_HASHES, textHashOf(element), ...steps]
}

function follow([depth, idHash, textHash, ...steps]) {
  const descend = (from, rest) => rest.reduce((at, step) => at && siblingsOfKind(at, step % KINDS)[Math.floor(step / KINDS)], from)
  const named = depth ? [...document.querySelectorAll('[id]')].find(element => hash(idOf(element)) % ID_HASHES === idHash) : document.documentElement
  if (named) return descend(named, steps.slice(depth))
  // Either the site generates its ids for each visitor, or this visitor does not have the element.
  const guess = descend(document.documentElement, steps)
  return guess && textHashOf(guess) === textHash ? guess : undefined
}

function elementAt(x, y, layer) {
  let element = document.elementsFromPoint(x, y).find(hit => hit !== layer)
  for (let inner; (inner = element?.shadowRoot?.elementFromPoint(x, y)) && element.shadowRoot.contains(inner);) element = inner
  return element
}

/** Returns the element and those of its ancestors that cut off their content. */
function clipsOf(element) {
  const clips = []
  let escapes = false
  for (const at of lineageOf(element).reverse()) {
    const { position, overflow, display } = getComputedStyle(at)
    if (at === document.body || (escapes && position === 'static')) continue
    if ((overflow !== 'visible' && !['inline', 'contents'].includes(display)) || virtualTexts.has(at)) clips.push(at)
    if (position === 'fixed') break
    escapes = position === 'absolute'
  }
  return clips
}

// ---- boxes

const contains = ({ left, top, width, height }, x, y) => x >= left && x <= left + width && y >= top && y <= top + height

function pageBox() {
  const { scrollWidth, scrollHeight } = document.scrollingElement ?? document.documentElement
  return { left: -scrollX, top: -scrollY, width: scrollWidth, height: Math.max(scrollHeight, PAGE_PIXELS_MIN) }
}

/** The box of an element that scrolls is that of its whole content. */
function elementBox(element) {
  const box = element.getBoundingClientRect(), { scrollWidth: width, scrollHeight: height } = element
  const scrolls = (width > element.clientWidth || height > element.clientHeight) && /auto|scroll/.test(getComputedStyle(element).overflow)
  return scrolls ? { left: box.left - element.scrollLeft, top: box.top - element.scrollTop, width, height } : box
}

/** The index counts the element's own text, without that of its children. White space has no stable place when lines wrap. */
function characterRect(element, index) {
  if (virtualTexts.has(element)) return virtualTexts.get(element).rectOf(index)
  let offset = index
  const node = textNodesOf(element).find(text => offset < text.length || void (offset -= text.length))
  if (!node || /\s/.test(node.data[offset])) return null
  const range = new Range()
  range.setStart(node, offset)
  range.setEnd(node, offset + 1)
  return [...range.getClientRects()].at(-1)
}

/** A character's box has a margin, which covers the gaps between words and lines. */
function characterBox(element, index) {
  const rect = characterRect(element, index)
  if (!rect) return null
  const margin = (rect.bottom - rect.top) / 2
  return { left: rect.left - margin, top: rect.top - margin, width: rect.right - rect.left + 2 * margin, height: 4 * margin }
}

/** Returns the boundary between two characters that is nearest to a point, as an element and an index. */
function boundaryAt(hit, x, y) {
  if (virtualTexts.has(hit)) return [hit, virtualTexts.get(hit).indexAt(x, y)]
  const root = hit.getRootNode()
  const caret = document.caretPositionFromPoint?.(x, y, { shadowRoots: root.host ? [root] : [] }) ?? document.caretRangeFromPoint?.(x, y)
  const node = caret?.offsetNode ?? caret?.startContainer
  if (node?.nodeType !== Node.TEXT_NODE || !node.parentElement || !hit.contains(node)) return []
  const texts = textNodesOf(node.parentElement)
  return [node.parentElement, texts.slice(0, texts.indexOf(node)).reduce((sum, text) => sum + text.length, caret.offset ?? caret.startOffset)]
}

// ---- anchors

/** Returns the bytes that describe a point of the window. The element `layer` is looked through. */
export function describe(x, y, layer) {
  const share = (part, whole) => Math.round(Math.min(1, Math.max(0, part / (whole || 1))) * SHARE_MAX)
  const encode = (type, box, numbers) => {
    const [across, down] = [share(x - box.left, box.width), share(y - box.top, box.height)]
    const bytes = [type, across >> 8, across & 255, down >> 8, down & 255, ...numbers.flatMap(varint)]
    return bytes.length <= BYTES_MAX ? bytes : null
  }
  const all = lineageOf(elementAt(x, y, layer)), lineage = all.slice(0, all.findIndex(element => virtualTexts.has(element)) + 1 || all.length)
  const [owner, boundary] = lineage.length > 0 ? boundaryAt(lineage.at(-1), x, y) : []
  for (const index of owner ? [boundary, boundary - 1].filter(at => at >= 0) : []) {
    const box = characterBox(owner, index), bytes = box && contains(box, x, y) && encode(CHARACTER, box, [index, ...pathOf(owner)])
    if (bytes) return bytes
  }
  // An ancestor stands in if the path is too long, or if the point lies on content that overflows the element.
  for (const element of lineage.reverse()) {
    const box = elementBox(element), bytes = contains(box, x, y) && encode(ELEMENT, box, pathOf(element))
    if (bytes) return bytes
  }
  return encode(PAGE, pageBox(), [])
}

/** A position that another visitor has described. */
export class Anchor {
  #type
  #shares
  #index
  #path
  #element
  #clips = []

  constructor(bytes) {
    this.#type = bytes.length > POSITION_BYTES ? bytes[0] : PAGE
    this.#shares = [1, 3].map(at => (bytes[at] * 256 + bytes[at + 1] || 0) / SHARE_MAX)
    this.#path = readVarints(bytes.slice(POSITION_BYTES))
    if (this.#type === CHARACTER) this.#index = this.#path.shift()
  }

  /** Makes the next call of `locate` search for the element again. */
  refresh() {
    this.#element = undefined
  }

  #box() {
    if (this.#type === PAGE) return pageBox()
    if (!this.#element?.isConnected) {
      this.#element = this.#type <= CHARACTER && follow(this.#path) || undefined
      this.#clips = clipsOf(this.#element)
    }
    const element = this.#element
    if (!element || element.getClientRects().length === 0 || element.checkVisibility?.({ visibilityProperty: true }) === false) return null
    if (this.#type === ELEMENT) return elementBox(element)
    // A plain text may be shorter here, as a translated one is.
    return characterBox(element, this.#index) ?? (virtualTexts.has(element) ? null : elementBox(element))
  }

  /** Returns the position in this window as `{ x, y, clipped }`, or null if this page does not show the element. */
  locate() {
    const box = this.#box()
    if (!box) return null
    const x = box.left + this.#shares[0] * box.width, y = box.top + this.#shares[1] * box.height
    return { x, y, clipped: this.#clips.some(clip => !contains(clip.getBoundingClientRect(), x, y)) }
  }
}
